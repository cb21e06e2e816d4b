//! Looks up a single user and their groups.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use tokio::time::timeout;
use woad_identity::text::fold;
use woad_identity::users::user::SourceLink;
use woad_identity_sources::{SourceAttributes, SourceConfig, SourceKind, source_setting};
use zeroize::Zeroizing;

use super::connection::{LdapConnection, PagedSearch};
use super::entry::{LdapEntry, SID, split_dn};
use super::filter::{and_any, decoded_equality, equality};
use super::{connect, run_isolated};
use crate::connector::SourceConnector;
use crate::error::ConnectorError;

/// The timeout of a whole lookup, including the wait for a connection.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(10);
/// The number of groups whose parents are queried with one filter.
const GROUPS_PER_FILTER: usize = 50;
/// The maximum number of groups read for one user.
const MAX_GROUPS: usize = 10_000;

/// The key by which a user is looked up.
#[derive(Clone, Debug)]
pub(crate) enum LookupKey {
    /// The name that the user signs in with.
    Login(String),
    /// The user's external ID.
    ExternalId(String),
}

impl LookupKey {
    /// Returns the key for a user who already has an account.
    pub(crate) fn for_existing_user(source: &SourceConfig, managed: &SourceLink) -> Self {
        if source.kind == SourceKind::Ldap && !managed.external_id.is_empty() {
            Self::ExternalId(managed.external_id.clone())
        } else {
            Self::Login(managed.login.clone())
        }
    }
}

/// The result of looking up a user.
pub(crate) enum LookupOutcome {
    NotFound,
    WrongPassword,
    Found(SourceAttributes),
}

/// Returns the names of the user attributes to read.
pub(crate) fn user_attribute_names(connector: &SourceConnector) -> Vec<String> {
    let mut names = connector.mapping.referenced_names();
    if connector.source().is_on(source_setting::ACTIVE_DIRECTORY) {
        names.extend(["userAccountControl", "accountExpires", "primaryGroupID", "objectSid"]);
    }
    names.into_iter().map(str::to_owned).collect()
}

/// Returns the base DN for group searches.
pub(crate) fn group_base(source: &SourceConfig) -> &str {
    Some(source.text(source_setting::GROUP_BASE))
        .filter(|base| !base.is_empty())
        .unwrap_or(source.text(source_setting::BASE))
}

/// Returns whether groups list their members by user name, as in POSIX, rather than by distinguished name.
pub(super) fn lists_members_by_uid(source: &SourceConfig) -> bool {
    source.text(source_setting::GROUP_MEMBER).eq_ignore_ascii_case("memberUid")
}

/// Returns the value by which groups list this user.
pub(super) fn member_value<'a>(source: &SourceConfig, entry: &'a LdapEntry) -> &'a str {
    if lists_members_by_uid(source) { entry.first("uid").unwrap_or_default() } else { &entry.dn }
}

/// Converts an entry into source attributes, combining the groups that a search found with those that the entry itself
/// names.
pub(crate) fn to_source_attributes(
    source: &SourceConfig,
    entry: LdapEntry,
    mut groups: Vec<String>,
    now_ms: u64,
) -> SourceAttributes {
    let first_rdn_value = |dn: &String| Some(split_dn(dn).first()?.split_once('=')?.1.to_owned());
    groups.extend(entry.values(source.text(source_setting::GROUPS_FROM)).iter().filter_map(first_rdn_value));
    let disabled = source.is_on(source_setting::ACTIVE_DIRECTORY) && entry.is_disabled(now_ms);
    SourceAttributes { id: None, claims: entry.into_claims(), groups: Some(groups), disabled }
}

async fn find_entry(
    connector: &SourceConnector,
    connection: &mut LdapConnection,
    key: &LookupKey,
) -> Result<Option<LdapEntry>, ConnectorError> {
    let source = connector.source();
    let login_attributes = || source.items(source_setting::LOGIN_ATTRIBUTES);
    let alternatives: Vec<String> = match key {
        LookupKey::Login(login) => login_attributes().map(|name| equality(name, login)).collect(),
        LookupKey::ExternalId(id) => vec![decoded_equality(source.text(source_setting::ID_FROM), id)],
    };
    let filter = and_any(source.text(source_setting::FILTER), alternatives);
    let attributes = user_attribute_names(connector);
    let (mut found, _) = PagedSearch::new(connector, source.text(source_setting::BASE), &filter, &attributes)
        .collect_at_least(connection, 2)
        .await?;
    if let LookupKey::Login(login) = key {
        // Servers ignore spaces and other differences, and each such spelling would get its own count of wrong
        // passwords.
        let is_match = |value: &String| fold::user_name(value) == fold::user_name(login);
        found.retain(|entry| login_attributes().any(|name| entry.values(name).iter().any(is_match)));
    }
    if found.len() > 1 {
        tracing::warn!(manager = %source.id, "several directory entries have the same name or ID, so none of them is used");
        return Ok(None);
    }
    Ok(found.pop())
}

/// Returns the names of a user's groups, including the groups that those are nested in.
async fn find_groups(
    connector: &SourceConnector,
    connection: &mut LdapConnection,
    user: &LdapEntry,
) -> Result<Vec<String>, ConnectorError> {
    let source = connector.source();
    let filter = source.text(source_setting::GROUP_FILTER);
    let member = source.text(source_setting::GROUP_MEMBER);
    if filter.is_empty() || !connector.mapping.is_authoritative() {
        return Ok(Vec::new());
    }
    let name = [source.text(source_setting::GROUP_NAME).to_owned()];
    let mut level = vec![equality(member, member_value(source, user))];
    level.extend(user.primary_group().map(|sid| decoded_equality(SID, &sid)));
    let mut found_groups: BTreeMap<String, Option<String>> = BTreeMap::new();
    for _ in 0..=if lists_members_by_uid(source) { 0 } else { source.number(source_setting::NESTING) } {
        let mut parents = Vec::new();
        for chunk in level.chunks(GROUPS_PER_FILTER) {
            let filter = and_any(filter, chunk.iter().cloned());
            let (groups, _) = PagedSearch::new(connector, group_base(source), &filter, &name)
                .collect_at_least(connection, MAX_GROUPS)
                .await?;
            for group in groups {
                if found_groups.insert(group.dn.clone(), group.first(&name[0]).map(str::to_owned)).is_none() {
                    parents.push(equality(member, &group.dn));
                }
            }
            if found_groups.len() >= MAX_GROUPS {
                return Err(ConnectorError::BadResponse(format!("a user is in more than {MAX_GROUPS} groups")));
            }
        }
        level = parents;
    }
    Ok(found_groups.into_values().flatten().collect::<BTreeSet<_>>().into_iter().collect())
}

async fn look_up_inner(
    connector: &SourceConnector,
    key: &LookupKey,
    password: Option<&str>,
    now_ms: u64,
) -> Result<LookupOutcome, ConnectorError> {
    let _permit = connector.pool.permits.acquire().await;
    let mut connection = connect(connector).await?;
    let outcome = match (find_entry(connector, &mut connection, key).await?, password) {
        (None, _) => LookupOutcome::NotFound,
        (Some(entry), Some(password)) if !connection.verify_password(connector, &entry.dn, password).await? => {
            LookupOutcome::WrongPassword
        }
        (Some(entry), _) => {
            let groups = find_groups(connector, &mut connection, &entry).await?;
            LookupOutcome::Found(to_source_attributes(connector.source(), entry, groups, now_ms))
        }
    };
    connector.pool.release(connection);
    Ok(outcome)
}

/// Looks up a user and, if a password is given, verifies it.
pub(crate) async fn look_up_user(
    connector: &Arc<SourceConnector>,
    key: LookupKey,
    password: Option<Zeroizing<String>>,
    now_ms: u64,
) -> Result<LookupOutcome, ConnectorError> {
    let connector = Arc::clone(connector);
    let work = run_isolated(async move {
        look_up_inner(&connector, &key, password.as_ref().map(|value| value.as_str()), now_ms).await
    });
    timeout(LOOKUP_TIMEOUT, work).await.unwrap_or(Err(ConnectorError::Timeout))
}
