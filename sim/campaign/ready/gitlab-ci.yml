# Scheduled pipelines: four jobs share a campaign, and a fifth merges their results.
# Include it from .gitlab-ci.yml, or copy it there. If the variable TICKET_TOKEN holds a project
# access token with the scope "api", it also keeps one issue for each bug.
# The variable BROKERSIM_IMAGE names a Debian 12 image with GCC 16 and CMake 4.4.
campaign:
  image: $BROKERSIM_IMAGE
  stage: test
  parallel: 4
  # GitLab's hosted runners end a job after three hours, and then upload nothing. So the script has
  # a shorter limit, which holds the build, the budget, and a tenth of the budget for shrinking.
  timeout: 3h
  variables:
    RUNNER_SCRIPT_TIMEOUT: 170m
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  cache: {key: brokersim-night, paths: [runs/previous], policy: pull}
  script:
    - if [ "$CI_NODE_INDEX" = 4 ]; then corpus=runs/previous; fi  # this part tracks coverage
    - >-
      ./dev fast campaign --budget 2h --all-canaries --seed "$CI_PIPELINE_ID"
      ${corpus:+--corpus "$corpus"} --out "runs/part-$CI_NODE_INDEX"
  artifacts:
    when: always
    paths: [runs/part-*]

merge:
  image: $BROKERSIM_IMAGE
  stage: deploy
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
      when: always
  variables:
    GIT_DEPTH: "0"  # the report lists the commits since the previous night
  cache: {key: brokersim-night, paths: [runs/previous], when: always}
  script:
    - ./dev run merge runs/part-* --previous runs/previous --out runs/night
  after_script:
    - mkdir -p runs/previous
    - cp runs/night/summary.json runs/previous
    - if [ -f runs/night/corpus.jsonl ]; then cp runs/night/corpus.jsonl runs/previous; fi
    - if [ -n "$TICKET_TOKEN" ]; then sim/campaign/ready/tickets.py gitlab runs/night; fi
  artifacts:
    when: always
    paths: [runs/night]
    reports:
      junit: runs/night/junit.xml
