# Scheduled pipelines: four jobs share a campaign, and a fifth merges their results.
# Include it from .gitlab-ci.yml, or copy it there.
campaign:
  image: debian:12
  stage: test
  parallel: 4
  # GitLab's hosted runners end a job after three hours, and then upload nothing. So the script has
  # a shorter limit, which holds the build, the budget, and a tenth of the budget for shrinking.
  timeout: 3h
  variables:
    RUNNER_SCRIPT_TIMEOUT: 170m
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  script:
    - >-
      ./dev fast campaign --budget 2h --all-canaries --seed "$CI_PIPELINE_ID"
      --out "runs/part-$CI_NODE_INDEX"
  artifacts:
    when: always
    paths: [runs]

merge:
  image: debian:12
  stage: deploy
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
      when: always
  script:
    - ./dev run merge runs/part-* --out runs/night
  artifacts:
    when: always
    paths: [runs/night]
    reports:
      junit: runs/night/junit.xml
