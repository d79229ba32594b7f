// Forwards to scenarios/src/format/writer.h, for programs outside the project.
#pragma once

#include "scenarios/src/format/writer.h"
