// Forwards to reports/history/history.h, for programs outside the project.
#pragma once

#include "reports/history/history.h"
