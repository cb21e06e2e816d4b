//! The part of a sync that reads the directory.

use std::collections::BTreeSet;
use std::sync::Arc;

use tokio::sync::mpsc::Sender;
use woad_identity_sources::groups::GroupPath;
use woad_identity_sources::runs::Plan;
use woad_identity_sources::{Person, setting};

use crate::fault::Fault;
use crate::ldap::{self, Connection, Graph, Pages, changed_since};
use crate::remote::Remote;

/// A batch of groups and users to write.
#[derive(Default)]
pub(super) struct Page {
    /// The groups that must exist, regardless of their members.
    pub(super) groups: BTreeSet<GroupPath>,
    pub(super) people: Vec<Person>,
    /// The number of entries that could not be mapped to users.
    pub(super) unusable: u64,
    pub(super) notes: Vec<String>,
}

/// The summary of a successful search.
#[derive(Default)]
pub(super) struct Read {
    /// Whether the search listed all users.
    pub(super) is_full: bool,
    pub(super) server: String,
    pub(super) certificate_ends_ms: u64,
}

async fn has_changed(
    remote: &Remote,
    connection: &mut Connection,
    (base, filter): (&str, &str),
    since: u64,
) -> Result<bool, Fault> {
    if filter.is_empty() {
        return Ok(false);
    }
    let (filter, none) = (changed_since(remote.source(), filter, since), ["1.1".to_owned()]);
    Ok(!Pages::new(remote, (base, &filter), &none).up_to(connection, 1).await?.0.is_empty())
}

/// Sends the groups, and then the users page by page.
pub(super) async fn read(remote: Arc<Remote>, plan: Plan, now_ms: u64, pages: Sender<Page>) -> Result<Read, Fault> {
    let (source, mut connection) = (remote.source(), ldap::connect(&remote).await?);
    let people = (source.text(setting::BASE), source.text(setting::FILTER));
    // Modification times in Active Directory are specific to each server.
    let mut since = plan.changes.filter(|(_, server)| *server == connection.server).map(|(since, _)| since);
    let groups = (ldap::group_base(source), source.text(setting::GROUP_FILTER));
    // Joining or leaving a group does not modify the user's entry, so a changed group requires a full search.
    if let Some(ms) = since
        && has_changed(&remote, &mut connection, groups, ms).await?
    {
        since = None;
    }
    let certificate_ends_ms = connection.certificate_ends_ms().await;
    let read = Read { is_full: since.is_none(), server: connection.server.clone(), certificate_ends_ms };
    if let Some(ms) = since
        && !has_changed(&remote, &mut connection, people, ms).await?
    {
        return Ok(read);
    }
    let graph = Graph::read(&remote, &mut connection).await?;
    let mut first = Page::default();
    for name in graph.names() {
        first.groups.extend(remote.mapping.paths(name, &mut first.notes));
    }
    pages.send(first).await.map_err(|_| Fault::Changed)?;
    let filter = since.map_or_else(|| people.1.to_owned(), |ms| changed_since(source, people.1, ms));
    let attributes = ldap::attributes(&remote);
    let mut search = Pages::new(&remote, (people.0, &filter), &attributes);
    while let Some(entries) = search.next(&mut connection).await? {
        let mut page = Page::default();
        for entry in entries {
            let groups = graph.groups_of(source, &entry);
            match remote.mapping.person(&ldap::said(source, entry, groups, now_ms)) {
                Ok(person) => page.people.push(person),
                Err(why) => {
                    page.unusable += 1;
                    page.notes.push(format!("an entry was skipped: {why}"));
                }
            }
        }
        pages.send(page).await.map_err(|_| Fault::Changed)?;
    }
    Ok(read)
}
