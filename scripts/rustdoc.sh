#!/usr/bin/env bash
# Builds the API documentation of the workspace, and fails on warnings.
#
# rustdoc needs the metadata of every crate that another one uses. With the wrapper and the features of
# `cargo clippy --all-targets`, cargo reuses the metadata that Clippy has just written instead of checking each crate again.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# shellcheck source=scripts/env.sh
. scripts/env.sh

RUSTC_WORKSPACE_WRAPPER=$(rustc --print sysroot)/bin/clippy-driver
export RUSTC_WORKSPACE_WRAPPER CLIPPY_ARGS='' RUSTDOCFLAGS='-D warnings'
# `--bins` would also select programs that have the name of their package's library, and overwrite its pages.
programs=$(cargo metadata --locked --no-deps --format-version 1 |
    jq -r '.packages[].targets | select(all(.kind != ["lib"]))[] | select(.kind == ["bin"]) | "--bin=" + .name')
# The examples enable the features of dev-dependencies.
# shellcheck disable=SC2086 # one option per program
exec cargo doc --locked --workspace --lib $programs --examples --no-deps --quiet
