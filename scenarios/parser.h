// Forwards to scenarios/src/load/parser.h, for programs outside the project.
#pragma once

#include "scenarios/src/load/parser.h"
