# The manual as a site: ./dev site
site_name: Muster
site_dir: build/site
strict: true
use_directory_urls: false
theme:
  name: readthedocs
  highlightjs: false  # It would be loaded from another server.
  navigation_depth: 2
extra_css: [site.css]
markdown_extensions:
  - toc: {permalink: true}
  - pymdownx.superfences  # for code blocks in lists
exclude_docs: images/sources/
not_in_nav: decisions/*.md
validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn

nav:
  - README.md
  - Start here:
      - overview.md
      - installation.md
      - getting-started.md
      - slow-consumer.md
      - python-tutorial.md
  - Groups:
      - groups.md
      - streams.md
      - share.md
      - hand-over.md
      - deploys.md
      - autoscaling.md
      - steering.md
  - Assignors:
      - built-in-assignors.md
      - advice.md
      - simulate.md
      - assignors.md
      - reloading.md
  - Writing an assignor:
      - python.md
      - java.md
      - rust.md
      - writing-a-plugin.md
      - sdk.md
      - assignor-inputs.md
      - checking-plugins.md
  - Deployment:
      - adoption.md
      - moves.md
      - gateway.md
      - cluster.md
      - coordinator-only.md
      - embedded-broker.md
      - container.md
      - kubernetes.md
      - configuration.md
      - security.md
      - authorization.md
      - production.md
  - Operation:
      - operations.md
      - metrics.md
      - runbook.md
      - backup.md
      - upgrading.md
      - troubleshooting.md
  - Reference:
      - command-line.md
      - options.md
      - admin-api.md
      - compatibility.md
      - limits.md
      - performance.md
      - glossary.md
  - Internals:
      - internals.md
      - architecture.md
      - plugin-abi.md
      - abi-reference.md
      - binding-plugins.md
      - register-consumers.md
      - state-topic.md
      - storage-formats.md
      - gateway-internals.md
      - bridge.md
      - protocol-differences.md
      - benchmarks.md
      - inner-bounds.md
      - decisions/README.md
