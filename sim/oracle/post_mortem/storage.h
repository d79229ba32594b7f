// The post-mortem of a log: where an entry stopped on its way from memory to the media.
#pragma once

#include "sim/oracle/invariants/checker.h"
#include "sim/oracle/post_mortem/scene.h"

namespace brokersim {

/// Why the disk lacks an entry that a log of this broker reports as stored or as synced. Empty:
/// all its logs tell the truth.
[[nodiscard]] Mechanisms false_claim(const Evidence& evidence, const Scene& scene);

/// Why an entry that a log of this broker has taken will never be in its files. Empty: each one is
/// there, or on its way.
[[nodiscard]] Mechanisms lost_write(const Evidence& evidence, const Scene& scene);

/// Whether a log of this broker reports entries behind its own end as stored. Empty: none does.
[[nodiscard]] Mechanisms overstated_end(const Evidence& evidence, const Scene& scene);

/// Why a segment is not where a log of this broker looks for it. Empty: all are.
[[nodiscard]] Mechanisms missing_file(const Evidence& evidence, const Scene& scene);

/// Why a log of this broker has entries to store and waits for nothing. Empty: none does.
[[nodiscard]] Mechanisms stalled_log(const Evidence& evidence, const Scene& scene);

/// What an earlier process has done to the files so that a recovery takes them for damaged. Call
/// before the recovery, which rewrites them.
[[nodiscard]] Mechanisms flawed_files(const Evidence& evidence, const Scene& scene);

}  // namespace brokersim
