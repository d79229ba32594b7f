# The planted bugs: one NAME.patch each, which changes functions of one source file of the broker.
#
# All bugs of a unit are compiled together (merge.py). brokersim is linked once with that object,
# and brokersim-NAME is a copy with the name that selects the bug. The object defines every symbol
# of the original unit, so the linker never takes the original from its archive; all other objects
# are those of brokersim itself. The target `mutants` builds them all; it is not part of `all`.
# tests/house checks the headers of the patches.
set(mutant_names
    ack-by-offset-only
    ack-counts-a-majority-only
    ack-on-write
    ack-own-last-index
    acks-all-as-one
    admission-leaks
    admission-unbounded
    age-of-the-first-record
    all-clear-is-no-news
    all-clear-is-not-kept
    anchor-counts-unsynced
    anchor-of-earlier-term
    append-behind-torn-tail
    append-time-ignored
    appends-postpone-heartbeats
    backlog-waits-for-heartbeat
    base-sync-error-ignored
    batch-across-the-limit
    batch-overtakes-expired-one
    batches-postpone-expiry
    big-batch-never-fetched
    boot-trusts-the-cache
    cache-believed-twice
    candidate-shows-unsynced-tail
    chunk-offset-only-grows
    closed-connections-kept
    commit-before-prev-check
    commit-needs-half
    commit-waits-for-everybody
    compaction-removes-live-segment
    compacts-under-transfer
    compressed-batch-unopened
    confirmed-probe-counts-late
    conflict-replaces-one-entry
    copied-frame-cut-short
    cut-keeps-stable
    cut-segment-looks-torn
    damage-forgotten-by-restart
    dead-follower-pins-log
    dedup-window-of-one
    deposed-leader-sends-notices
    directory-not-synced
    disk-told-once
    duplicate-acked-early
    duplicate-called-out-of-order
    empty-append-acks-unsynced
    entries-before-their-term
    equal-reassignments-answered-for-ever
    error-mapped-to-success
    expiry-not-undone
    fence-never-lifts
    fetch-limit-ignored
    fetch-offset-of-32-bits
    fetch-outlives-its-topic
    files-stay-open
    final-commit-outlives-cut
    first-bad-frame-ends-log
    follower-time-expires-producers
    forced-replica-keeps-floor
    forgotten-producer-overtakes
    former-voters-unfenced
    frame-header-unprotected
    frame-length-unbounded
    frames-prove-nothing
    frontier-claims-unsynced
    gap-behind-installed-base
    grace-never-ends
    group-write-overwrites-segment
    guard-forgets-too-few
    handover-without-timeout
    hard-state-slot-unchecked
    heartbeat-commit-unclamped
    heartbeat-drops-chunks
    hole-ends-the-log
    idle-epoch-forgotten
    idle-producer-forgotten
    idle-tail-stays
    in-sync-by-the-newest-check
    install-confirmed-unsynced
    install-keeps-conflicting-tail
    install-keeps-deletion
    joint-forever
    joint-quorum-of-union
    last-frame-not-replayed
    last-group-never-synced
    last-segment-stays
    late-completion-dropped
    late-vote-counts
    later-sequence-overtakes
    leader-counts-unsynced-self
    leader-known-means-leader
    leaderless-all-in-sync
    leadership-never-returns
    learner-confirms-read
    log-dropped-behind-snapshot
    lookup-finds-deleted
    lookup-never-resumed
    mark-before-the-sync
    members-count-as-in-sync
    message-outruns-its-term
    metadata-composed-too-early
    min-bytes-ignored
    min-insync-for-acks-one
    mirror-unwritten
    move-to-dead-majority
    new-epoch-begins-anywhere
    new-leader-forgets-producers
    newer-epoch-served
    newest-segment-unmissed
    next-sequence-refused
    no-final-group-on-shutdown
    no-pre-vote
    offset-reserved-late
    old-append-survives-its-term
    old-match-survives-term
    old-offset-in-new-epoch
    old-records-wait-for-size
    old-snapshots-stay
    old-term-committed-by-count
    one-refusal-refuses-the-rest
    one-waiter-woken
    outsider-ignores-leader
    partial-frame-left-behind
    payload-checksum-ignored
    payloads-stay-in-memory
    pending-group-dropped
    places-survive-cut
    poll-oversleeps
    pre-vote-despite-leader
    prevote-refusal-without-term
    producer-clock-stands
    producer-state-survives-cut
    producer-timeout-ignored
    promise-outlives-its-term
    proposals-wait-for-heartbeat
    quorum-list-unsorted
    quorum-of-two-periods
    read-back-past-commit
    read-back-starves
    read-back-unchecked
    read-before-own-commit
    read-index-unconfirmed
    read-joins-round
    reads-back-one-entry
    reassignment-unheard
    recovered-frames-unchecked
    refused-after-wait-stays-muted
    rejection-repeats-window
    rejection-seems-stale
    removed-leader-stays
    removed-leader-tells-nobody
    removed-voter-campaigns
    removed-voter-never-runs
    replay-keeps-cut-suffix
    request-never-expires
    reserve-never-lent
    responses-in-completion-order
    restart-as-leader
    retained-bytes-never-fall
    retention-waits-for-quiet
    rotation-unrecorded
    seal-not-synced
    second-deletion-ignored
    second-slot-trusted
    segment-name-mismatch
    segments-removed-before-base
    short-read-is-the-end
    short-write-believed
    shutdown-writes-twice
    silent-follower-in-sync
    silent-refusal-unclosed
    single-step-by-a-fresh-leader
    size-survives-snapshot
    snapshot-never-catches-up
    snapshot-refuses-wrapped-batch
    snapshot-stamped-current-term
    snapshot-without-producers
    stable-offset-unset
    stale-ack-accepted
    stalled-leader-stays
    start-keeps-unused-space
    stop-forgets-deletion-mark
    stop-skips-drain
    stop-skips-handover
    sync-completion-aba
    sync-notices-unrepeated
    sync-opens-all-queued
    sync-retried-and-believed
    table-ignores-clock-marks
    tail-repair-not-synced
    term-and-vote-apart
    timeout-now-ignored
    timestamps-expire-producers
    torn-tail-searched-for-ever
    torn-tail-stops-node
    transfer-fails-silently
    trimmed-segment-looks-cut
    truncate-on-overlap
    truncate-to-own-watermark
    two-writers-one-batch
    undo-log-grows
    unknown-fate-called-definite
    unknown-producer-overtakes
    unknown-topic-deleted
    visible-past-commit
    vote-cleared-on-step-down
    vote-counted-per-reply
    vote-for-everybody
    vote-ignores-the-log
    vote-reply-before-sync
    voter-joins-unheard
    votes-while-damaged
    waiters-expire-together
    watermark-stored-not-maxed
    window-counts-no-bytes
    wiped-voter-accepted
    write-error-ignored
    write-skipped-promise-kept)

set(merge ${CMAKE_CURRENT_SOURCE_DIR}/merge.py)
set(name_source ${PROJECT_SOURCE_DIR}/sim/command/planted.cpp)
set(name_bytes 256)  # of the array there

# brokersim_planted_unit(SOURCE RESULT): the object library with all bugs of the unit of SOURCE.
# RESULT_program is brokersim with that object.
function(brokersim_planted_unit source result)
    get_property(unit GLOBAL PROPERTY "unit of ${source}")
    if(NOT unit)  # the source is gone, which fails only the build of its bugs
        set(unit ${source})
    endif()
    list(GET unit 0 first)
    file(RELATIVE_PATH target ${PROJECT_SOURCE_DIR} ${first})
    string(MAKE_C_IDENTIFIER planted_${target} target)
    set(${result} ${target} PARENT_SCOPE)
    if(TARGET ${target})
        return()
    endif()
    set(inputs ${unit})
    foreach(path IN LISTS unit)
        get_property(patches GLOBAL PROPERTY "patches of ${path}")
        list(APPEND inputs ${patches})
    endforeach()
    add_custom_command(OUTPUT ${target}.cpp
        COMMAND python3 ${merge} ${PROJECT_SOURCE_DIR} ${target}.cpp ${inputs}
        DEPENDS ${merge} ${inputs}
        VERBATIM)
    add_library(${target} OBJECT EXCLUDE_FROM_ALL ${target}.cpp)
    set_target_properties(${target} PROPERTIES UNITY_BUILD OFF)
    # Removed code often leaves something unused.
    target_compile_options(${target} PRIVATE -w ${brokersim_reports_code})
    target_link_libraries(${target} PRIVATE broker::node)
    target_precompile_headers(${target} REUSE_FROM broker_base)

    add_executable(${target}_program EXCLUDE_FROM_ALL ${name_source} $<TARGET_OBJECTS:${target}>)
    set_target_properties(${target}_program PROPERTIES UNITY_BUILD OFF)
    target_link_libraries(${target}_program PRIVATE brokersim_main)
    if(NOT BROKERSIM_LOCATE)  # without line tables it links in half the time
        target_link_options(${target}_program PRIVATE -Wl,--strip-debug)
    endif()
endfunction()

# brokersim_planted_program(TARGET NAME LIBRARY): a program with the bug NAME.
function(brokersim_planted_program target name library)
    get_property(objects GLOBAL PROPERTY "objects of ${name}")
    add_executable(${target} EXCLUDE_FROM_ALL ${objects})
    target_link_libraries(${target} PRIVATE ${library})
    set_target_properties(${target} PROPERTIES LINKER_LANGUAGE CXX
        RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/sim/mutants)
endfunction()

add_custom_target(mutants)
set(mutant_rows "")
foreach(name IN LISTS mutant_names)
    set(patch ${CMAKE_CURRENT_SOURCE_DIR}/${name}.patch)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${patch})
    file(STRINGS ${patch} id_line REGEX "^# id: " LIMIT_COUNT 1)
    string(REPLACE "# id: " "" id "${id_line}")
    string(APPEND mutant_rows "MutantRow{\"${id}\", \"${name}\"},\n")
    if(NOT BROKERSIM_PLANTS)
        continue()
    endif()
    brokersim_patched_source(${patch} source)
    brokersim_planted_unit(${source} unit)

    # Prints why the unit has left the bug out, if it has, and keeps it from being linked.
    add_custom_command(OUTPUT ${name}.checked
        COMMAND sh -c "! grep '^// ${name}.patch: ' ${unit}.cpp && touch ${name}.checked"
        DEPENDS ${CMAKE_CURRENT_BINARY_DIR}/${unit}.cpp
        VERBATIM)
    add_library(name-${name} OBJECT EXCLUDE_FROM_ALL ${name_source} ${name}.checked)
    add_dependencies(name-${name} ${unit})
    set_target_properties(name-${name} PROPERTIES UNITY_BUILD OFF)
    target_compile_definitions(name-${name} PRIVATE BROKERSIM_MUTANT="${name}")
    target_link_libraries(name-${name} PRIVATE brokersim_flags)
    set_property(GLOBAL PROPERTY "objects of ${name}"
        $<TARGET_OBJECTS:name-${name}> $<TARGET_OBJECTS:${unit}>)
    set_property(GLOBAL PROPERTY brokersim_mutant_${id} ${name})

    set(copy ${PROJECT_BINARY_DIR}/sim/mutants/brokersim-${name})
    add_custom_command(OUTPUT ${copy}
        COMMAND sh -c "printf ${name} > ${name}.name && truncate -s ${name_bytes} ${name}.name"
        COMMAND ${CMAKE_OBJCOPY} --update-section .planted_name=${name}.name
                $<TARGET_FILE:${unit}_program> ${copy}
        DEPENDS ${unit}_program ${name}.checked
        VERBATIM)
    add_custom_target(brokersim-${name} DEPENDS ${copy})
    add_dependencies(mutants brokersim-${name})
    # On request: the same with line tables, for `replay --break-at`; and one for `brokersim live`.
    brokersim_planted_program(debug-${name} ${name} brokersim_main)
    brokersim_planted_program(brokerd-${name} ${name} brokerd_main)
    target_link_options(brokerd-${name} PRIVATE -Wl,--strip-debug)
endforeach()

# The command finds a mutant by its id or its name.
file(CONFIGURE OUTPUT ${CMAKE_CURRENT_BINARY_DIR}/mutant_table.inc CONTENT "${mutant_rows}")
