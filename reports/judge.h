// Forwards to reports/judge/judge.h, for programs outside the project.
#pragma once

#include "reports/judge/judge.h"
