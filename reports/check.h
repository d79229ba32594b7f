// Forwards to reports/judge/check.h, for programs outside the project.
#pragma once

#include "reports/judge/check.h"
