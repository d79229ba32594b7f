# The planted bugs: one NAME.patch each, which changes one source file of the broker.
#
# brokersim-NAME is brokersim with that one file patched. The patched object defines every symbol of
# the original, so the linker never takes the original from its archive; all other objects are those
# of brokersim itself. The target `mutants` builds them all; it is not part of `all`. tests/house
# checks the headers of the patches.
set(mutant_names
    ack-by-offset-only
    ack-counts-a-majority-only
    ack-on-write
    ack-own-last-index
    acks-all-as-one
    admission-leaks
    age-of-the-first-record
    all-clear-is-no-news
    all-clear-is-not-kept
    append-behind-torn-tail
    append-time-ignored
    appends-postpone-heartbeats
    backlog-waits-for-heartbeat
    big-batch-never-fetched
    boot-trusts-the-cache
    cache-believed-twice
    candidate-shows-unsynced-tail
    chunk-offset-only-grows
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
    damage-forgotten-by-restart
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
    fetch-offset-of-32-bits
    fetch-outlives-its-topic
    files-stay-open
    first-bad-frame-ends-log
    frame-header-unprotected
    frame-length-unbounded
    frontier-claims-unsynced
    grace-never-ends
    group-write-overwrites-segment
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
    joint-quorum-of-union
    last-frame-not-replayed
    last-group-never-synced
    late-completion-dropped
    late-vote-counts
    later-sequence-overtakes
    leader-counts-unsynced-self
    leader-known-means-leader
    leadership-never-returns
    log-dropped-behind-snapshot
    lookup-finds-deleted
    mark-before-the-sync
    members-count-as-in-sync
    message-outruns-its-term
    min-bytes-ignored
    new-epoch-begins-anywhere
    new-leader-forgets-producers
    newer-epoch-served
    no-final-group-on-shutdown
    offset-reserved-late
    old-append-survives-its-term
    old-offset-in-new-epoch
    old-records-wait-for-size
    old-term-committed-by-count
    one-refusal-refuses-the-rest
    one-waiter-woken
    partial-frame-left-behind
    payload-checksum-ignored
    payloads-stay-in-memory
    pending-group-dropped
    places-survive-cut
    poll-oversleeps
    prevote-refusal-without-term
    producer-state-survives-cut
    producer-timeout-ignored
    promise-outlives-its-term
    quorum-list-unsorted
    quorum-of-two-periods
    read-back-past-commit
    read-back-starves
    read-back-unchecked
    read-before-own-commit
    read-index-unconfirmed
    read-joins-round
    reads-back-one-entry
    recovered-frames-unchecked
    refused-after-wait-stays-muted
    rejection-repeats-window
    rejection-seems-stale
    removed-leader-stays
    removed-voter-campaigns
    removed-voter-never-runs
    replay-keeps-cut-suffix
    request-never-expires
    responses-in-completion-order
    restart-as-leader
    retained-bytes-never-fall
    seal-not-synced
    segment-name-mismatch
    segments-removed-before-base
    short-read-is-the-end
    short-write-believed
    shutdown-writes-twice
    silent-follower-in-sync
    single-step-by-a-fresh-leader
    size-survives-snapshot
    snapshot-never-catches-up
    snapshot-refuses-wrapped-batch
    snapshot-stamped-current-term
    snapshot-without-producers
    stale-ack-accepted
    stalled-leader-stays
    start-keeps-unused-space
    stop-forgets-deletion-mark
    sync-completion-aba
    sync-opens-all-queued
    sync-retried-and-believed
    tail-repair-not-synced
    term-and-vote-apart
    timestamps-expire-producers
    torn-tail-searched-for-ever
    torn-tail-stops-node
    transfer-fails-silently
    truncate-on-overlap
    truncate-to-own-watermark
    two-writers-one-batch
    unknown-fate-called-definite
    unknown-producer-overtakes
    unknown-topic-deleted
    visible-past-commit
    vote-cleared-on-step-down
    vote-counted-per-reply
    vote-for-everybody
    vote-ignores-the-log
    vote-reply-before-sync
    votes-while-damaged
    watermark-stored-not-maxed
    window-counts-no-bytes
    wiped-voter-accepted
    write-error-ignored
    write-skipped-promise-kept)

# brokersim_plant(PATCH RESULT): generates the patched source, and a unit with it if the original is
# compiled with others. #line keeps the original's path in CHECK texts and debuggers. No fuzz: a
# patch that fits only approximately is stale. If only the header of a patch changes, nothing is
# compiled again. Below the patch's own folder, the path is that of the original, so that the folder
# can precede the sources in the include path.
function(brokersim_plant patch result)
    get_filename_component(name ${patch} NAME_WE)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${patch})
    file(STRINGS ${patch} original_line REGEX "^--- a/" LIMIT_COUNT 1)
    string(REGEX REPLACE "^--- a/([^\t ]*).*" "\\1" original "${original_line}")
    set(source ${PROJECT_SOURCE_DIR}/${original})
    set(planted ${CMAKE_CURRENT_BINARY_DIR}/${name}/${original})
    get_filename_component(folder ${planted} DIRECTORY)
    add_custom_command(OUTPUT ${planted}
        COMMAND ${CMAKE_COMMAND} -E make_directory ${folder}
        COMMAND patch --fuzz=0 --silent --no-backup-if-mismatch --reject-file=-
                --output=${planted}.new --input=${patch} ${source}
        COMMAND sed -i "1i #line 1 \"${source}\"" ${planted}.new
        COMMAND ${CMAKE_COMMAND} -E copy_if_different ${planted}.new ${planted}
        DEPENDS ${patch} ${source}
        COMMENT "Planting ${name}"
        VERBATIM)
    set(options -w)  # removed code often leaves something unused
    if(original MATCHES "^broker_core/")
        list(APPEND options ${brokersim_reports_code})
    endif()
    get_property(unit GLOBAL PROPERTY "unit of ${source}")
    list(LENGTH unit length)
    if(length GREATER 1)
        set(text "")
        foreach(path IN LISTS unit)
            if(path STREQUAL source)
                set(path ${planted})
            endif()
            string(APPEND text "#include \"${path}\"\n")
        endforeach()
        file(CONFIGURE OUTPUT ${folder}/unit.cpp CONTENT "${text}" @ONLY)
        set_source_files_properties(${folder}/unit.cpp PROPERTIES OBJECT_DEPENDS ${planted})
        set(planted ${folder}/unit.cpp)
    endif()
    set_source_files_properties(${planted} PROPERTIES COMPILE_OPTIONS "${options}")
    set(${result} ${planted} PARENT_SCOPE)
endfunction()

add_custom_target(mutants)
set(mutant_rows "")
# Loading the precompiled headers would take ten times as long as compiling this file.
set_source_files_properties(${PROJECT_SOURCE_DIR}/sim/command/planted.cpp PROPERTIES
    SKIP_PRECOMPILE_HEADERS ON SKIP_UNITY_BUILD_INCLUSION ON)
foreach(name IN LISTS mutant_names)
    set(patch ${CMAKE_CURRENT_SOURCE_DIR}/${name}.patch)
    file(STRINGS ${patch} id_line REGEX "^# id: " LIMIT_COUNT 1)
    string(REPLACE "# id: " "" id "${id_line}")
    string(APPEND mutant_rows "MutantRow{\"${id}\", \"${name}\"},\n")
    if(NOT BROKERSIM_PLANTS)
        continue()
    endif()
    brokersim_plant(${patch} planted)

    set(target brokersim-${name})
    add_executable(${target} EXCLUDE_FROM_ALL
        ${PROJECT_SOURCE_DIR}/sim/command/planted.cpp ${planted})
    target_compile_definitions(${target} PRIVATE
        BROKERSIM_MUTANT="${name}" BROKERSIM_MUTANT_ID="${id}")
    target_link_libraries(${target} PRIVATE brokersim_main)
    string(REGEX MATCH "broker_core/[a-z]+" folder "${planted}")
    get_property(headers GLOBAL PROPERTY "headers of ${folder}")
    if(NOT headers)
        set(headers broker_base)
    endif()
    target_precompile_headers(${target} REUSE_FROM ${headers})
    if(BROKERSIM_TESTS)  # which build all planted bugs, and run each one briefly
        brokersim_compile_fast(${target})
    endif()
    # Without line tables they link in half the time.
    if(NOT BROKERSIM_LOCATE)
        target_link_options(${target} PRIVATE -Wl,--strip-debug)
    endif()
    set_target_properties(${target} PROPERTIES
        RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/sim/mutants)
    add_dependencies(mutants ${target})

    # The same with line tables, for `replay --break-at`; built on request.
    add_executable(debug-${name} EXCLUDE_FROM_ALL $<TARGET_OBJECTS:${target}>)
    target_link_libraries(debug-${name} PRIVATE brokersim_main)
    set_target_properties(debug-${name} PROPERTIES LINKER_LANGUAGE CXX
        RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/sim/mutants)

    # For `brokersim live`; built on request.
    if(planted MATCHES "/broker_core/")
        add_executable(brokerd-${name} EXCLUDE_FROM_ALL
            ${PROJECT_SOURCE_DIR}/broker_core/posix/brokerd.cpp ${planted})
        target_link_libraries(brokerd-${name} PRIVATE brokerd_main)
        target_precompile_headers(brokerd-${name} REUSE_FROM broker_base)
        target_link_options(brokerd-${name} PRIVATE -Wl,--strip-debug)
        set_target_properties(brokerd-${name} PROPERTIES
            RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/sim/mutants)
    endif()
    set_property(GLOBAL PROPERTY brokersim_mutant_${id} ${name})
endforeach()

# The command finds a mutant by its id or its name.
file(CONFIGURE OUTPUT ${CMAKE_CURRENT_BINARY_DIR}/mutant_table.inc CONTENT "${mutant_rows}")
