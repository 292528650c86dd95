# Builds both images on the pinned base: see docs/start/containers.md.
#
#   docker buildx bake --load                                    for this machine
#   REPOSITORY=HOST/PATH docker buildx bake release --push       for amd64 and arm64, with SBOM and provenance

variable "BASE_IMAGE" {
  # The workflows run the tests on this release of Node.js. Renovate adds the digest.
  default = "node:26.15.1-bookworm-slim"
}

variable "REPOSITORY" {
  default = "paxoskv"
}

variable "REVISION" {
  default = "unknown"
}

target "default" {
  matrix     = { image = ["node", "operator"] }
  name       = image
  dockerfile = "Dockerfile.${image}"
  tags       = ["${REPOSITORY}/${image}:0.7.0", "${REPOSITORY}/${image}:latest"]
  args       = { BASE_IMAGE = BASE_IMAGE, REVISION = REVISION }
}

target "release" {
  matrix    = { image = ["node", "operator"] }
  name      = "${image}-release"
  inherits  = [image]
  platforms = ["linux/amd64", "linux/arm64"]
  contexts  = { builder = "target:builder" }
  attest    = ["type=sbom", "type=provenance,mode=max"]
}

# The base for the platform that builds. It runs the commands for all platforms.
target "builder" {
  dockerfile-inline = "FROM ${BASE_IMAGE}"
}
