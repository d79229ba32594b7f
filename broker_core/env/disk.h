// The contract of the disk, under the name that the manual shows.
#pragma once

#include "sim/contract/disk.h"
