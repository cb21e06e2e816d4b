//! Reads a node's replicated state, as far as the admin API exposes it.

use std::collections::BTreeMap;

use anyhow::{Context as _, Result};
use serde_json::Value;

use crate::node::Node;

/// Returns all replicated state that a node's operations socket exposes, keyed by request path.
///
/// # Errors
/// When the node does not respond.
pub async fn read_replicated_state(node: &Node) -> Result<BTreeMap<String, Value>> {
    let mut state = BTreeMap::new();
    let realms = node.admin.get_json("/v1/realms").await?;
    let ids: Vec<String> = realms
        .get("realms")
        .and_then(Value::as_array)
        .context("no realms")?
        .iter()
        .filter_map(|realm| realm.get("id")?.as_str().map(str::to_owned))
        .collect();
    state.insert("/v1/realms".to_owned(), realms);
    read_audit_chain(node, "/v1/cluster/audit", &mut state).await?;
    for id in ids {
        let path = format!("/v1/realms/{id}");
        for path in [path.clone(), format!("{path}/keys"), format!("{path}/scope-policies")] {
            let body = node.admin.get_json(&path).await?;
            state.insert(path, body);
        }
        read_all_pages(node, &format!("{path}/clients"), &mut state).await?;
        for user in read_all_pages(node, &format!("{path}/users"), &mut state).await? {
            let path = format!("{path}/users/{user}/sessions");
            let body = node.admin.get_json(&path).await?;
            state.insert(path, body);
        }
        for group in read_all_pages(node, &format!("{path}/groups"), &mut state).await? {
            read_all_pages(node, &format!("{path}/groups/{group}/members"), &mut state).await?;
            let path = format!("{path}/groups/{group}/managers");
            let body = node.admin.get_json(&path).await?;
            state.insert(path, body);
        }
        read_audit_chain(node, &format!("{path}/audit"), &mut state).await?;
    }
    Ok(state)
}

/// Reads all pages of a list into `state`, and returns the IDs of its items.
async fn read_all_pages(node: &Node, path: &str, state: &mut BTreeMap<String, Value>) -> Result<Vec<String>> {
    let mut ids = Vec::new();
    let mut query = String::new();
    loop {
        let page_path = format!("{path}{query}");
        let page = node.admin.get_json(&page_path).await?;
        let next = page.get("next").and_then(Value::as_str).map(str::to_owned);
        let lists = page.as_object().into_iter().flatten().filter_map(|(_, value)| value.as_array());
        ids.extend(lists.flatten().filter_map(|entry| entry.get("id")?.as_str().map(str::to_owned)));
        state.insert(page_path, page);
        match next {
            Some(next) => query = format!("?after={next}"),
            None => return Ok(ids),
        }
    }
}

/// Reads all pages of an audit chain into `state`.
async fn read_audit_chain(node: &Node, path: &str, state: &mut BTreeMap<String, Value>) -> Result<()> {
    let mut from = 1;
    loop {
        let page_path = format!("{path}?from={from}");
        let page = node.admin.get_json(&page_path).await?;
        let events = page.get("events").and_then(Value::as_array).map_or(0, Vec::len);
        state.insert(page_path, page);
        if events == 0 {
            return Ok(());
        }
        from += events;
    }
}
