// The contract of the clock, under the name that the manual shows.
#pragma once

#include "sim/contract/instant.h"
