//! The description of a realm's restore or move that the operator reads before confirming it.

use std::io::{self, Write};

use super::RestoreMode;
use super::export::RealmExport;
use crate::restore::parse_restore_point::format_utc;
use crate::restore::preview::write_changes;

pub(super) fn write(export: &RealmExport<'_>, mode: RestoreMode, out: &mut impl Write) -> io::Result<()> {
    let RealmExport { realm, args, .. } = export;
    let (index, time) = export.point.position();
    let state = format!("its state as of {} (log entry {index})", format_utc(time.0));
    match mode {
        RestoreMode::Replace => writeln!(out, "\nRealm {realm} returns to {state}.")?,
        RestoreMode::Import => writeln!(out, "\nRealm {realm} is added to this cluster in {state}.")?,
        RestoreMode::Move => writeln!(out, "\nRealm {realm} is moved into this cluster in {state}.")?,
    }
    if let Some(plan) = export.plan {
        write_changes(plan, args, out)?;
    }
    let refresh_tokens = match mode {
        _ if args.revoke_tokens => "are revoked too",
        RestoreMode::Move => "stay valid",
        _ => "from before the restore point stay valid",
    };
    writeln!(out, "Access tokens are revoked, and users must sign in again. Refresh tokens {refresh_tokens}.")?;
    match mode {
        RestoreMode::Replace => writeln!(
            out,
            "The realm answers 503 until the restore has finished, which takes at least 30 seconds. Revocations up to the \
             start of that time are reapplied too. Other realms are not affected."
        ),
        RestoreMode::Import => writeln!(
            out,
            "Changes after the last saved log entry are unknown: if anything was revoked then, revoke all tokens with \
             --revoke-tokens. Signing keys are kept, so make sure that no other cluster still serves this realm."
        ),
        RestoreMode::Move => writeln!(
            out,
            "Changes are lost if the realm was recovered in the source cluster after that time. Do not recover it there \
             once it is in service here."
        ),
    }
}
