// Forwards to reports/judge/finding.h, for programs outside the project.
#pragma once

#include "reports/judge/finding.h"
