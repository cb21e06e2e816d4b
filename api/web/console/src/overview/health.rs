//! A one-line summary of cluster health, for realms whose operators allow it.

use fluent_bundle::FluentArgs;
use woad_http::{Fares, Services};
use woad_identity::realm::Realm;
use woad_ui::moment;
use woad_ui::text::Lang;

/// Returns a summary such as "All three nodes are up. The last backup is 40 minutes old."
pub(super) fn line(lang: Lang, realm: &Realm, services: &Services, now: u64) -> Option<String> {
    let fares = services.cluster.as_ref().filter(|_| realm.cluster_health)?.fares()?;
    let Fares { nodes, answering, saved_ms } = fares;
    let mut args = FluentArgs::new();
    args.set("count", nodes);
    args.set("answering", answering);
    let nodes = lang.format(if answering == nodes { "overview-nodes" } else { "overview-nodes-some" }, &args);
    let backup = match saved_ms {
        Some(at) => lang.with("overview-backup", "span", moment::span(lang, now.saturating_sub(at) / 1000)),
        None => lang.text("overview-no-backup"),
    };
    Some(format!("{nodes} {backup}"))
}
