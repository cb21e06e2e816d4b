//! The part of a sync that reads the directory.

use std::collections::BTreeSet;
use std::sync::Arc;

use tokio::sync::mpsc::Sender;
use woad_identity_sources::groups::GroupPath;
use woad_identity_sources::sync_runs::SyncPlan;
use woad_identity_sources::{MappedUser, source_setting};

use crate::connector::SourceConnector;
use crate::error::ConnectorError;
use crate::ldap::{self, GroupGraph, LdapConnection, PagedSearch, changed_since};

/// A batch of groups and users to write.
#[derive(Default)]
pub(super) struct SyncPage {
    /// The groups that must exist, regardless of their members.
    pub(super) groups: BTreeSet<GroupPath>,
    pub(super) users: Vec<MappedUser>,
    /// The number of entries that could not be mapped to users.
    pub(super) unmapped_entries: u64,
    pub(super) notes: Vec<String>,
}

/// The summary of a successful search.
#[derive(Default)]
pub(super) struct ReadSummary {
    /// Whether the search listed all users.
    pub(super) is_full: bool,
    pub(super) server: String,
    pub(super) certificate_expiry_ms: u64,
}

async fn has_changed(
    connector: &SourceConnector,
    connection: &mut LdapConnection,
    base: &str,
    filter: &str,
    since: u64,
) -> Result<bool, ConnectorError> {
    if filter.is_empty() {
        return Ok(false);
    }
    let filter = changed_since(connector.source(), filter, since);
    let no_attributes = ["1.1".to_owned()];
    Ok(!PagedSearch::new(connector, base, &filter, &no_attributes).collect_at_least(connection, 1).await?.0.is_empty())
}

/// Sends the groups, and then the users page by page.
pub(super) async fn read_directory(
    connector: Arc<SourceConnector>,
    plan: SyncPlan,
    now_ms: u64,
    pages: Sender<SyncPage>,
) -> Result<ReadSummary, ConnectorError> {
    let source = connector.source();
    let mut connection = ldap::connect(&connector).await?;
    let user_base = source.text(source_setting::BASE);
    let user_filter = source.text(source_setting::FILTER);
    // Modification times in Active Directory are specific to each server.
    let mut since = plan.changed_since.filter(|(_, server)| *server == connection.server).map(|(since, _)| since);
    let group_base = ldap::group_base(source);
    let group_filter = source.text(source_setting::GROUP_FILTER);
    // Joining or leaving a group does not modify the user's entry, so a changed group requires a full search.
    if let Some(ms) = since
        && has_changed(&connector, &mut connection, group_base, group_filter, ms).await?
    {
        since = None;
    }
    let certificate_expiry_ms = connection.certificate_expiry_ms().await;
    let summary = ReadSummary { is_full: since.is_none(), server: connection.server.clone(), certificate_expiry_ms };
    if let Some(ms) = since
        && !has_changed(&connector, &mut connection, user_base, user_filter, ms).await?
    {
        return Ok(summary);
    }
    let graph = GroupGraph::load(&connector, &mut connection).await?;
    let mut first = SyncPage::default();
    for name in graph.names() {
        first.groups.extend(connector.mapping.map_group_name(name, &mut first.notes));
    }
    pages.send(first).await.map_err(|_| ConnectorError::SettingsChanged)?;
    let filter = since.map_or_else(|| user_filter.to_owned(), |ms| changed_since(source, user_filter, ms));
    let attributes = ldap::user_attribute_names(&connector);
    let mut search = PagedSearch::new(&connector, user_base, &filter, &attributes);
    while let Some(entries) = search.next_page(&mut connection).await? {
        let mut page = SyncPage::default();
        for entry in entries {
            let groups = graph.groups_of(source, &entry);
            match connector.mapping.map_user(&ldap::to_source_attributes(source, entry, groups, now_ms)) {
                Ok(user) => page.users.push(user),
                Err(reason) => {
                    page.unmapped_entries += 1;
                    page.notes.push(format!("an entry was skipped: {reason}"));
                }
            }
        }
        pages.send(page).await.map_err(|_| ConnectorError::SettingsChanged)?;
    }
    Ok(summary)
}
