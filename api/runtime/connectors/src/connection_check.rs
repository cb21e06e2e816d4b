//! Tests an identity source's settings before they are saved, by connecting with them.

use std::sync::Arc;
use std::time::Duration;

use raft_store_core::store::BoxFuture;
use raft_store_core::{Freshness, Read as _, StoreError, View};
use schemars::JsonSchema;
use serde::Serialize;
use tokio::time::timeout;
use woad_identity::{ClassifiedError, ErrorClass, RealmId, SourceId};
use woad_identity_sources::{SourceChange, SourceChangeError, SourceKind, build_draft, source_setting};

use crate::connector::SourceConnector;
use crate::context::SourceRequestContext;
use crate::error::ConnectorError;
use crate::ldap::{self, LdapConnection, PagedSearch};
use crate::saml_sp;

/// The total timeout for all servers of a directory, or for all metadata feeds.
const TEST_TIMEOUT: Duration = Duration::from_secs(8);

/// The result of a connection test. The counts are null if no directory was searched.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(rename = "ConnectionTest")]
pub struct ConnectionTestResponse {
    /// The number of users on the first page of a search.
    #[serde(rename = "people")]
    pub users: Option<usize>,
    /// The number of groups on the first page of a search.
    pub groups: Option<usize>,
    /// Whether there are more pages.
    #[serde(rename = "more")]
    pub has_more: bool,
}

/// The reason that a connection test or preview failed, or that settings were not saved.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ConnectionTestError {
    /// The settings are invalid.
    #[error(transparent)]
    InvalidSettings(#[from] SourceChangeError),
    /// The settings are valid, but the source does not work with them.
    #[error("the test failed: {0}")]
    Failed(String),
    /// There is no user to preview.
    #[error("{0}")]
    NoUserToPreview(String),
}

impl ClassifiedError for ConnectionTestError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::InvalidSettings(error) => error.kind(),
            Self::Failed(_) => (ErrorClass::Unprocessable, "test-failed"),
            Self::NoUserToPreview(_) => (ErrorClass::Unprocessable, "nobody-to-preview"),
        }
    }

    fn field(&self) -> Option<&'static str> {
        if let Self::InvalidSettings(error) = self { error.field() } else { None }
    }
}

/// The result of a test. Inner error: see [`ConnectionTestError`]. Outer error: the caller lacks permission, or the
/// store failed.
pub type ConnectionTestResult<T> = Result<Result<T, ConnectionTestError>, StoreError>;

pub(crate) fn flatten_result<T>(
    result: Result<Result<T, ConnectionTestError>, ConnectorError>,
) -> ConnectionTestResult<T> {
    match result {
        Ok(response) => Ok(response),
        Err(ConnectorError::Store(error)) => Err(error),
        Err(ConnectorError::Setting(invalid)) => Ok(Err(SourceChangeError::from(invalid).into())),
        Err(failure) => Ok(Err(ConnectionTestError::Failed(failure.to_string()))),
    }
}

/// Returns a connector with the settings that a change would produce, and the current time.
pub(crate) async fn draft_connector(
    context: &SourceRequestContext<'_>,
    realm: &RealmId,
    id: &SourceId,
    change: &SourceChange,
) -> Result<Result<(Arc<SourceConnector>, u64), ConnectionTestError>, ConnectorError> {
    let change = &crate::with_generated_key(context, realm, change.clone()).await?;
    let read = |view: &View<'_>| Ok((build_draft(view, realm, id, change, &context.caller)?, view.now().0));
    Ok(match context.view(Freshness::Linearizable, read).await? {
        (Ok(source), now_ms) => Ok((SourceConnector::new(context.services, &source)?, now_ms)),
        (Err(error), _) => Err(error.into()),
    })
}

/// Runs a search on each of the directory's servers, and checks that the first users have an ID and a readable status.
async fn test_directory(
    connector: Arc<SourceConnector>,
    now_ms: u64,
) -> Result<ConnectionTestResponse, ConnectorError> {
    let source = connector.source();
    let no_attributes = ["1.1".to_owned()];
    let attributes = ldap::user_attribute_names(&connector);
    let id_from = source.text(source_setting::ID_FROM);
    let mut findings = ConnectionTestResponse::default();
    for server in source.items(source_setting::SERVERS) {
        let at_server = async {
            let mut connection = LdapConnection::open(&connector, server).await?;
            let users = PagedSearch::new(
                &connector,
                source.text(source_setting::BASE),
                source.text(source_setting::FILTER),
                &attributes,
            );
            let (users, has_more) = users.collect_at_least(&mut connection, 1).await?;
            for user in &users {
                ldap::account_status::is_disabled(source, user, now_ms)?;
            }
            if !users.is_empty()
                && !id_from.eq_ignore_ascii_case("dn")
                && !users.iter().any(|user| user.has_attribute(id_from))
            {
                return Err(ConnectorError::BadResponse(format!(
                    "the users have no {id_from}: choose the preset for this server, set id_from, or allow the bind_dn account to read it"
                )));
            }
            let filter = source.text(source_setting::GROUP_FILTER);
            let mut result = ConnectionTestResponse { users: Some(users.len()), groups: None, has_more };
            if !filter.is_empty() {
                let (groups, has_more_groups) =
                    PagedSearch::new(&connector, ldap::groups::group_base(source), filter, &no_attributes)
                        .collect_at_least(&mut connection, 1)
                        .await?;
                result.groups = Some(groups.len());
                result.has_more = result.has_more || has_more_groups;
            }
            Ok(result)
        };
        findings = at_server.await.map_err(|error| ConnectorError::Server(server.to_owned(), Box::new(error)))?;
    }
    Ok(findings)
}

async fn test_connection(
    context: &SourceRequestContext<'_>,
    connector: &Arc<SourceConnector>,
    now_ms: u64,
) -> Result<ConnectionTestResponse, ConnectorError> {
    let source = connector.source();
    if source.has_endpoint() {
        connector.test_endpoint().await?;
    }
    if source.kind == SourceKind::Oidc {
        connector.test_credentials()?;
        connector.fetch_keys(&connector.discover().await?).await?;
    }
    if source.kind == SourceKind::Saml {
        timeout(TEST_TIMEOUT, saml_sp::test_feeds(context, connector, now_ms / 1000))
            .await
            .unwrap_or(Err(ConnectorError::Timeout))?;
    }
    if source.kind != SourceKind::Ldap {
        return Ok(ConnectionTestResponse::default());
    }
    timeout(TEST_TIMEOUT, ldap::run_isolated(test_directory(Arc::clone(connector), now_ms)))
        .await
        .unwrap_or(Err(ConnectorError::Timeout))
}

/// Connects with the settings that a change would produce. Writes nothing.
///
/// # Errors
/// See [`ConnectionTestResult`].
pub fn run<'a>(
    context: &'a SourceRequestContext<'a>,
    realm: &'a RealmId,
    id: &'a SourceId,
    change: &'a SourceChange,
) -> BoxFuture<'a, ConnectionTestResult<ConnectionTestResponse>> {
    let result = async {
        match draft_connector(context, realm, id, change).await? {
            Ok((connector, now_ms)) => test_connection(context, &connector, now_ms).await.map(Ok),
            Err(error) => Ok(Err(error)),
        }
    };
    Box::pin(async { flatten_result(result.await) })
}

/// Runs the test that precedes saving a change. A disabled source is not contacted.
///
/// # Errors
/// See [`ConnectionTestResult`].
pub async fn run_before_saving(
    context: &SourceRequestContext<'_>,
    realm: &RealmId,
    id: &SourceId,
    change: &SourceChange,
) -> ConnectionTestResult<()> {
    let result = async {
        match draft_connector(context, realm, id, change).await? {
            Ok((connector, now_ms)) if connector.source().is_on(source_setting::ENABLED) => {
                test_connection(context, &connector, now_ms).await.map(|_| Ok(()))
            }
            draft => Ok(draft.map(drop)),
        }
    };
    flatten_result(Box::pin(result).await)
}
