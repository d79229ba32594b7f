# Scheduled pipelines: four jobs share a campaign, and a fifth merges their results.
# Include it from .gitlab-ci.yml, or copy it there.
campaign:
  image: debian:12
  stage: test
  parallel: 4
  timeout: 5h
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  script:
    - >-
      ./dev fast campaign --budget 4h --all-canaries --seed "$CI_PIPELINE_ID"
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
