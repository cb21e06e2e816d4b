#!/usr/bin/env bash
# Cargo's wrapper around rustc for the workspace's crates in development builds (scripts/env.sh). It makes two choices
# that a profile cannot express. It needs bash, because dash drops variables such as CARGO_BIN_EXE_woad-chaos.
case "${CARGO_PKG_NAME:-} $* " in
    # `raft-store` is optimised for the nodes and the simulation. Optimising its own tests takes minutes and saves seconds.
    "raft-store "*" --test "*) exec "$@" -C opt-level=0 ;;
    # One code generation unit takes the least CPU time (ADR 89), but an incremental build needs many.
    *" incremental="* | *" codegen-units="*) exec "$@" ;;
    *" opt-level=1 "*) exec "$@" -C codegen-units=1 ;;
    *) exec "$@" ;;
esac
