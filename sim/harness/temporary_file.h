// Forwards to sim/process/temporary_file.h, for programs outside the project.
#pragma once

#include "sim/process/temporary_file.h"
