//! Looks up a single user and their groups.

use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use raft_store_core::store::BoxFuture;
use tokio::time::timeout;
use woad_identity::text::fold;
use woad_identity::users::user::SourceLink;
use woad_identity_sources::directory_groups::{DirectoryGroup, normalise_dn};
use woad_identity_sources::groups::GroupPath;
use woad_identity_sources::{SourceAttributes, SourceConfig, SourceKind, source_setting};
use zeroize::Zeroizing;

use super::connection::{BindOutcome, LdapConnection, PagedSearch};
use super::entry::LdapEntry;
use super::filter::{and_any, decoded_equality, equality};
use super::{account_status, groups, run_isolated, with_failover};
use crate::connector::SourceConnector;
use crate::error::ConnectorError;

/// The timeout of a whole lookup, including the wait for a connection.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(10);
/// How long a lookup waits for one operation before it tries the next server.
const FAILOVER_PATIENCE: Duration = Duration::from_secs(3);
const ACCOUNT_NAME: &str = "sAMAccountName";

/// A password until it is sent. Sending it to a second server could count as another wrong attempt.
type UnsentPassword = Mutex<Option<Zeroizing<String>>>;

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
    PasswordExpired,
    Found(SourceAttributes),
}

/// Returns the names of the user attributes to read.
pub(crate) fn user_attribute_names(connector: &SourceConnector) -> Vec<String> {
    let mut names = connector.mapping.referenced_names();
    if connector.source().is_on(source_setting::ACTIVE_DIRECTORY) {
        names.extend(["primaryGroupID", "objectSid"]);
    }
    if groups::lists_members_by_uid(connector.source()) {
        names.extend(["uid", groups::GID_NUMBER]);
    }
    names.extend(account_status::attribute_names(connector.source()));
    names.into_iter().map(str::to_owned).collect()
}

/// Converts a user's entry and groups into source attributes.
///
/// # Errors
/// If the account's status cannot be read.
pub(crate) fn to_source_attributes(
    source: &SourceConfig,
    entry: LdapEntry,
    mut directory_groups: Vec<Arc<DirectoryGroup>>,
    now_ms: u64,
) -> Result<SourceAttributes, ConnectorError> {
    let disabled = account_status::is_disabled(source, &entry, now_ms)?;
    let names = entry.values(source.text(source_setting::GROUPS_FROM)).iter().filter(|value| !groups::is_dn(value));
    let groups = Some(names.map(|name| groups::first_rdn_value(name)).collect());
    directory_groups.sort();
    directory_groups.dedup();
    Ok(SourceAttributes { id: None, claims: entry.into_claims(), groups, directory_groups, disabled })
}

/// Finds the Active Directory user who signs in as `DOMAIN\name`. The domain is verified, because each spelling of a
/// name has its own count of wrong passwords.
async fn find_entry_in_domain(
    connector: &SourceConnector,
    connection: &mut LdapConnection,
    domain: &str,
    name: &str,
) -> Result<Option<LdapEntry>, ConnectorError> {
    let root = connection.read_entry("", &["configurationNamingContext".to_owned()]).await?.unwrap_or_default();
    let Some(configuration) = root.first("configurationNamingContext") else { return Ok(None) };
    let base = format!("CN=Partitions,{configuration}");
    let attributes = ["nETBIOSName", "nCName"].map(str::to_owned);
    let search = PagedSearch::new(connector, &base, "(nETBIOSName=*)", &attributes);
    let (partitions, _) = search.collect_at_least(connection, 1).await?;
    let partition = partitions
        .iter()
        .find(|partition| partition.first("nETBIOSName").is_some_and(|name| name.eq_ignore_ascii_case(domain)));
    let Some(domain_dn) = partition.and_then(|partition| partition.first("nCName")).map(normalise_dn) else {
        return Ok(None);
    };
    let entries = search_by_login(connector, connection, &[ACCOUNT_NAME], name).await?;
    Ok(entries
        .into_iter()
        .find(|entry| normalise_dn(&entry.dn).strip_suffix(&domain_dn).is_some_and(|rest| !rest.contains(",dc="))))
}

async fn search_users(
    connector: &SourceConnector,
    connection: &mut LdapConnection,
    alternatives: Vec<String>,
) -> Result<Vec<LdapEntry>, ConnectorError> {
    let source = connector.source();
    let filter = and_any(source.text(source_setting::FILTER), alternatives);
    let attributes = user_attribute_names(connector);
    let search = PagedSearch::new(connector, source.text(source_setting::BASE), &filter, &attributes);
    Ok(search.collect_at_least(connection, 2).await?.0)
}

async fn search_by_login(
    connector: &SourceConnector,
    connection: &mut LdapConnection,
    attributes: &[&str],
    login: &str,
) -> Result<Vec<LdapEntry>, ConnectorError> {
    let alternatives = attributes.iter().map(|name| equality(name, login)).collect();
    let mut found = search_users(connector, connection, alternatives).await?;
    // Servers ignore spaces and other differences, and each such spelling would get its own count of wrong passwords.
    let is_match = |value: &String| fold::user_name(value) == fold::user_name(login);
    found.retain(|entry| attributes.iter().any(|name| entry.values(name).iter().any(is_match)));
    Ok(found)
}

async fn find_entry(
    connector: &SourceConnector,
    connection: &mut LdapConnection,
    key: &LookupKey,
) -> Result<Option<LdapEntry>, ConnectorError> {
    let source = connector.source();
    let mut found = match key {
        LookupKey::ExternalId(id) => {
            search_users(connector, connection, vec![decoded_equality(source.text(source_setting::ID_FROM), id)])
                .await?
        }
        LookupKey::Login(login) => {
            let attributes: Vec<&str> = source.items(source_setting::LOGIN_ATTRIBUTES).collect();
            if let Some((domain, name)) = login.split_once('\\')
                && !name.is_empty()
                && attributes.iter().any(|attribute| attribute.eq_ignore_ascii_case(ACCOUNT_NAME))
            {
                return find_entry_in_domain(connector, connection, domain, name).await;
            }
            search_by_login(connector, connection, &attributes, login).await?
        }
    };
    if found.len() > 1 {
        tracing::warn!(manager = %source.id, "several directory entries have the same name or ID, so none of them is used");
        return Ok(None);
    }
    Ok(found.pop())
}

async fn look_up_at_server(
    connector: &SourceConnector,
    connection: &mut LdapConnection,
    key: &LookupKey,
    password: Option<&UnsentPassword>,
    now_ms: u64,
) -> Result<LookupOutcome, ConnectorError> {
    let Some(entry) = find_entry(connector, connection, key).await? else { return Ok(LookupOutcome::NotFound) };
    if let Some(password) = password {
        let already_sent = || ConnectorError::BadResponse("a server failed after it received the password".to_owned());
        let password = password.lock().take().ok_or_else(already_sent)?;
        match connection.verify_password(connector, &entry.dn, &password).await? {
            BindOutcome::Accepted => {}
            BindOutcome::Rejected => return Ok(LookupOutcome::WrongPassword),
            BindOutcome::PasswordExpired => return Ok(LookupOutcome::PasswordExpired),
        }
    }
    let mut known_groups = groups::search_by_member(connector, connection, &entry).await?;
    let mut groups: Vec<_> = known_groups.values().cloned().collect();
    groups.extend(groups::read_referenced(connector, connection, &entry, &mut known_groups).await?);
    to_source_attributes(connector.source(), entry, groups, now_ms).map(LookupOutcome::Found)
}

/// Runs a query for which a request is waiting.
async fn run_query<T, F>(
    connector: &Arc<SourceConnector>,
    query: impl Fn(Arc<SourceConnector>, LdapConnection) -> F + Send + Sync + 'static,
) -> Result<T, ConnectorError>
where
    T: Send + 'static,
    F: Future<Output = Result<(T, LdapConnection), ConnectorError>> + Send,
{
    let connector = Arc::clone(connector);
    let work = run_isolated(async move {
        let _permit = connector.pool.permits.acquire().await;
        let (result, connection) =
            with_failover(&connector, FAILOVER_PATIENCE, |connection| query(Arc::clone(&connector), connection))
                .await?;
        connector.pool.release(connection);
        Ok(result)
    });
    timeout(LOOKUP_TIMEOUT, work).await.unwrap_or(Err(ConnectorError::Timeout))
}

/// Looks up a user and, if a password is given, verifies it.
pub(crate) fn look_up_user(
    connector: &Arc<SourceConnector>,
    key: LookupKey,
    password: Option<Zeroizing<String>>,
    now_ms: u64,
) -> BoxFuture<'_, Result<LookupOutcome, ConnectorError>> {
    Box::pin(async move {
        let password = password.map(|password| Arc::new(Mutex::new(Some(password))));
        let query = run_query(connector, move |connector, mut connection| {
            let (key, password) = (key.clone(), password.clone());
            async move {
                let password = password.as_deref();
                Ok((look_up_at_server(&connector, &mut connection, &key, password, now_ms).await?, connection))
            }
        });
        query.await
    })
}

/// Returns the sign-in names of the first users that the directory lists.
pub(crate) fn list_first_logins(
    connector: &Arc<SourceConnector>,
    limit: usize,
) -> BoxFuture<'_, Result<Vec<String>, ConnectorError>> {
    Box::pin(async move {
        let query = run_query(connector, move |connector, mut connection| async move {
            let source = connector.source();
            let attributes: Vec<String> = source.items(source_setting::LOGIN_ATTRIBUTES).map(str::to_owned).collect();
            let (base, filter) = (source.text(source_setting::BASE), source.text(source_setting::FILTER));
            let search = PagedSearch::new(&connector, base, filter, &attributes);
            let (entries, _) = search.collect_at_least(&mut connection, limit).await?;
            let logins = entries.iter().filter_map(|entry| attributes.iter().find_map(|name| entry.first(name)));
            let logins: Vec<String> = logins.take(limit).map(str::to_owned).collect();
            Ok((logins, connection))
        });
        query.await
    })
}

/// Returns the paths with the uniqueness of their directory groups' names filled in.
pub(crate) async fn check_group_names(
    connector: &Arc<SourceConnector>,
    paths: Vec<GroupPath>,
) -> Result<Vec<GroupPath>, ConnectorError> {
    let query = run_query(connector, move |connector, mut connection| {
        let mut paths = paths.clone();
        async move {
            groups::check_names(&connector, &mut connection, &mut paths).await?;
            Ok((paths, connection))
        }
    });
    query.await
}
