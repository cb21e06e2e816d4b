//! A one-line summary of cluster health, for realms whose operators allow it.

use fluent_bundle::FluentArgs;
use woad_http::{ClusterHealthSummary, Services};
use woad_identity::realms::realm::Realm;
use woad_ui::i18n::Lang;
use woad_ui::time_format;

/// Returns a summary such as "All three nodes are up. The last backup is 40 minutes old."
pub(super) fn summarise(lang: Lang, realm: &Realm, services: &Services, now_ms: u64) -> Option<String> {
    let health = services.cluster.as_ref().filter(|_| realm.cluster_health)?.health_summary()?;
    let ClusterHealthSummary { nodes, last_backup_ms: saved_ms, .. } = health;
    let (nodes, answering) = (nodes.len(), nodes.iter().filter(|node| node.is_reachable).count());
    let mut args = FluentArgs::new();
    args.set("count", nodes);
    args.set("answering", answering);
    let nodes = lang.format(if answering == nodes { "overview-nodes" } else { "overview-nodes-some" }, &args);
    let backup = match saved_ms {
        Some(timestamp_ms) => lang.with(
            "overview-backup",
            "duration",
            time_format::format_duration(lang, now_ms.saturating_sub(timestamp_ms) / 1000),
        ),
        None => lang.text("overview-no-backup"),
    };
    Some(format!("{nodes} {backup}"))
}
