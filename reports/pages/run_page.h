// Run page: one run as an HTML page, for readers without the program.
#pragma once

#include "reports/diagnosis/diagnosis.h"
#include "reports/diagnosis/futures.h"
#include "reports/diagnosis/timeline.h"
#include "reports/history/ack_gap.h"
#include "reports/history/send_rates.h"
#include "reports/results/bundle.h"

#include <string>
#include <vector>

namespace brokersim::reports {

struct RunPage {
    const Repro& repro;
    const Timeline& timeline;
    const Diagnosis& diagnosis;
    std::string story;     // explain_text(); empty if the run did not fail
    std::string figures;   // the full text report
    std::string subject;   // bundle, or scenario and seed, as typed on a command line
    std::string headline;  // client_headline(), or why the run proves nothing; may be empty
    /// The failure rates of re-randomised continuations of the run; nullptr if not requested.
    const FutureCurve* futures = nullptr;
    std::string suspects;              // the functions that `locate` ranked; empty: not asked for
    bool is_harmless = false;          // the judge found no anomaly
    std::vector<std::string> excuses;  // why losses or an outage do not count as findings
    SendRates rates = {};
    AckGap ack_gap = {};
    std::string campaign = {};     // the link to the page of its campaign; empty: it has none
    std::string_view states = {};  // StateHistory::packed()
};

/// Renders the page. The same run gives the same bytes.
std::string run_page(const RunPage& page);

}  // namespace brokersim::reports
