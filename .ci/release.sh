# shellcheck shell=bash
# Sourced after prepare.sh: builds the release that the tests install and run.

export SLIPWAY_RELEASE="$SLIPWAY_ROOT/artifacts/release"
export SLIPWAY_IMAGE="${SLIPWAY_IMAGE:-$SLIPWAY_ROOT/artifacts/image/slipway.tar}"

# clone_working_tree FOLDER: commits the working tree as it is to FOLDER/origin.git, and clones that to FOLDER/clone.
# Neither the checkout's repository nor the user's settings of git have a part in it.
clone_working_tree() (
  unset "${!GIT_@}"
  export GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_NOSYSTEM=1
  git init --quiet --bare --initial-branch main "$1/origin.git"
  snapshot=(git -C "$SLIPWAY_ROOT" --git-dir "$1/origin.git" --work-tree . -c user.name=test -c user.email=test@example.invalid)
  "${snapshot[@]}" add --all
  "${snapshot[@]}" -c gc.auto=0 commit --quiet --message "The working tree"
  git clone --quiet "file://$1/origin.git" "$1/clone"
)

# release_from_clone: builds the release as a user does, from the files that git knows. The clone is gone afterwards.
release_from_clone() (
  work="$(mktemp -d)"
  trap 'rm -rf "$work"' EXIT
  clone_working_tree "$work"
  "$work/clone/src/release/build.sh"
  rm -rf "$SLIPWAY_RELEASE"
  mv "$work/clone/artifacts/release" "$SLIPWAY_RELEASE"
  # The tests of the filter get the release's agent, so that it is compiled once.
  cp -r "$work"/clone/artifacts/{agent,bpf} "$SLIPWAY_ROOT/artifacts"
)
