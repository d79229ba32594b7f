// The contract of the network, under the name that the manual shows.
#pragma once

#include "sim/contract/network.h"
