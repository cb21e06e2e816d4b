//! The description of a restore that the operator reads before confirming it.

use std::io::{self, Write};

use raft_store_core::{ClusterLevel, DAY_SECS, Revision, Timestamp};
use woad_backup::{BackupCatalogue, IncarnationBackups};
use woad_identity::realms::realm::DEFAULT_KEEP_SECONDS;
use woad_identity::restore::{DeletedRealm, RestorePlan, Restriction, summarise_revocations};

use super::RestoreArgs;
use super::parse_restore_point::format_utc;

/// The number of reverted restrictions that are printed for each table, unless `--list-all` is given.
const MAX_LISTED: usize = 20;
/// The maximum width of a line of names.
const LINE_WIDTH: usize = 110;

/// Writes a label and a wrapped list of names. Writes nothing if the list is empty.
pub(super) fn write_names(label: &str, names: &[&str], out: &mut impl Write) -> io::Result<()> {
    let Some((first, rest)) = names.split_first() else { return Ok(()) };
    let mut line = format!("{label}: {first}");
    for name in rest {
        if line.len() + name.len() > LINE_WIDTH {
            writeln!(out, "{line},")?;
            line = format!("    {name}");
        } else {
            line.extend([", ", name]);
        }
    }
    writeln!(out, "{line}")
}

/// Warns if the restore finalises an upgrade.
pub(super) fn write_level(level: ClusterLevel, out: &mut impl Write) -> io::Result<()> {
    if level >= ClusterLevel::SUPPORTED {
        return Ok(());
    }
    writeln!(
        out,
        "\nThe restore raises the cluster level from {} to {}, as woadctl upgrade finalise does: earlier \
         releases of Woad cannot join or run the new cluster. To keep that option, restore with the woad binary \
         of the earlier release.",
        level.0,
        ClusterLevel::SUPPORTED.0
    )
}

/// Warns of other clusters with newer backups at the same target: an earlier restore of `restored` may have created
/// them.
pub(super) fn write_newer_clusters(
    catalogue: &BackupCatalogue,
    restored: &IncarnationBackups,
    running_cluster: Option<&str>,
    out: &mut impl Write,
) -> io::Result<()> {
    for other in catalogue.incarnations.iter().filter(|other| Some(other.cluster.as_str()) != running_cluster) {
        if let Some(until) = other.restorable_until().filter(|until| Some(*until) > restored.restorable_until()) {
            writeln!(
                out,
                "\nWarning: cluster {} has newer backups here, up to {}. If it was restored from this cluster, its revocations are \
                 neither reapplied nor listed: restore with its recovery bundle instead, or pass --revoke-tokens and \
                 reapply them yourself.",
                other.cluster,
                format_utc(until)
            )?;
        }
    }
    Ok(())
}

fn write_reverted(reverted: &[Restriction], limit: usize, out: &mut impl Write) -> io::Result<()> {
    writeln!(
        out,
        "\nThese later changes may have restricted access and are NOT reapplied, so access may return. After the restore, \
         woadctl cluster reverted-restriction list shows them:"
    )?;
    for table_changes in reverted.chunk_by(|one, other| one.table == other.table) {
        writeln!(out, "{:>8}  {}", table_changes.len(), table_changes.first().map_or("", |first| first.table))?;
        for Restriction { realm, user, change, .. } in table_changes.iter().take(limit) {
            let realm = if realm.is_empty() { "cluster" } else { realm };
            let user = user.as_ref().map_or_default(|(_, name)| format!("user {name}: "));
            writeln!(out, "          {realm}: {user}{change}")?;
        }
        if table_changes.len() > limit {
            writeln!(out, "          and {} more (--list-all prints them)", table_changes.len() - limit)?;
        }
    }
    Ok(())
}

fn write_deleted_realms(realms: &[DeletedRealm], out: &mut impl Write) -> io::Result<()> {
    for DeletedRealm { id, was_purged } in realms {
        writeln!(
            out,
            "\nRealm {id} is restored as deleted. It is kept for at least {} more days; to put it into service, run: \
             woadctl realm recover {id}",
            DEFAULT_KEEP_SECONDS / DAY_SECS
        )?;
        if *was_purged {
            writeln!(
                out,
                "It was purged or replaced after the restore point, so it has the keys of that point. A newer realm with the same \
                 ID is not restored."
            )?;
        }
    }
    Ok(())
}

/// Describes what a restore reapplies, reverts, holds and invalidates.
pub(super) fn write_changes(plan: &RestorePlan, args: &RestoreArgs, out: &mut impl Write) -> io::Result<()> {
    if !plan.revocations.is_empty() {
        writeln!(out, "Later revocations are reapplied (--exclude-author AUTHOR excludes those of one author):")?;
        write!(out, "{}", summarise_revocations(&plan.revocations))?;
    } else if plan.reverted_restrictions.is_empty() {
        writeln!(out, "No later change is known to have restricted access.")?;
    }
    if !plan.reverted_restrictions.is_empty() {
        write_reverted(&plan.reverted_restrictions, if args.list_all { usize::MAX } else { MAX_LISTED }, out)?;
    }
    for realm in &plan.realms_with_missing_events {
        writeln!(
            out,
            "\nWarning: some later audit events of realm {realm} are archived or pruned. Their revocations are reapplied \
             without their authors, and a woadctl audit erase among them is not repeated."
        )?;
    }
    write_deleted_realms(&plan.deleted_realms, out)?;
    if !plan.held_deadlines.is_empty() {
        writeln!(out, "\nOn hold, because later changes are lost:")?;
    }
    for hold in &plan.held_deadlines {
        writeln!(out, "{:>8}  {}", hold.count.map_or_default(|count| count.to_string()), hold.description)?;
    }
    writeln!(out)?;
    write_names("Taken from the last known state", &plan.kept_latest_tables, out)?;
    write_names("Invalidated", &plan.invalidated_tables, out)
}

/// Describes the new cluster.
pub(super) fn write_plan(
    plan: &RestorePlan,
    index: Revision,
    time: Timestamp,
    args: &RestoreArgs,
    out: &mut impl Write,
) -> io::Result<()> {
    writeln!(out, "\nThe new cluster starts with the state as of {} (log entry {index}).", format_utc(time.0))?;
    write_changes(plan, args, out)?;
    let tokens = if args.revoke_tokens {
        "All tokens are revoked. Users must sign in again."
    } else {
        "Tokens issued up to the restore point stay valid, later ones are revoked, and users must sign in \
         again. Changes after the last saved log entry are unknown: if anything was revoked then, revoke all \
         tokens with --revoke-tokens."
    };
    writeln!(out, "{tokens}")?;
    writeln!(
        out,
        "Signing keys are kept, so tokens of the old cluster are accepted: stop all its remaining nodes before \
         you start this one."
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::backup::testing::create_target_with;

    fn capture_output(write: impl FnOnce(&mut Vec<u8>) -> io::Result<()>) -> String {
        let mut out = Vec::new();
        write(&mut out).unwrap();
        String::from_utf8(out).unwrap()
    }

    #[test]
    fn only_a_restore_of_an_earlier_level_warns_that_it_finalises_the_upgrade() {
        assert!(
            capture_output(|out| write_level(ClusterLevel::RELEASE_0_3, out))
                .contains("raises the cluster level from 3 to")
        );
        assert_eq!(capture_output(|out| write_level(ClusterLevel::SUPPORTED, out)), "");
    }

    #[tokio::test]
    async fn only_newer_backups_of_another_cluster_cause_a_warning() {
        let old = create_target_with(&[(10, 1_000)], &[(11, 30, 3_000)]).await;
        let mut new = create_target_with(&[(40, 5_000)], &[]).await;
        new.cluster = "successor".into();
        let catalogue = BackupCatalogue { incarnations: vec![old.clone(), new.clone()] };
        let warning = capture_output(|out| write_newer_clusters(&catalogue, &old, None, out));
        assert!(warning.contains("cluster successor has newer backups here"), "{warning}");
        assert_eq!(capture_output(|out| write_newer_clusters(&catalogue, &new, None, out)), "");
    }

    #[test]
    fn long_list_is_truncated_per_table_with_a_notice() {
        let restriction = |table, change: &str| Restriction {
            realm: "vo".into(),
            table,
            user: None,
            extract_scope: woad_identity::restore::ExtractScope::Nothing,
            change: change.into(),
        };
        let reverted =
            [restriction("groups", "first"), restriction("groups", "second"), restriction("clients", "third")];
        let text = capture_output(|out| write_reverted(&reverted, 1, out));
        assert!(text.contains("vo: first") && text.contains("and 1 more") && text.contains("vo: third"), "{text}");
        assert!(!text.contains("second"), "{text}");
    }
}
