//! Previews how an identity source's settings map a user, before or after they are saved.

use std::sync::Arc;
use std::time::Duration;

use raft_store_core::TxDecision;
use serde_json::{Map, Value};
use tokio::time::timeout;
use woad_identity::realms::realm;
use woad_identity::{RealmId, SourceId};
use woad_identity_sources::oidc_upstream::UpstreamIdentity;
use woad_identity_sources::{Claims, MappingPreview, SourceAttributes, SourceChange, SourceKind};

use crate::connection_check::{ConnectionTestError, ConnectionTestResult, draft_connector, flatten_result};
use crate::connector::SourceConnector;
use crate::context::SourceRequestContext;
use crate::error::ConnectorError;
use crate::ldap::{self, LookupKey, LookupOutcome};

/// The number of users in a sample of a directory.
const SAMPLE_SIZE: usize = 10;
/// The time after which a sample ends with the users that have been read.
const SAMPLE_TIMEOUT: Duration = Duration::from_secs(5);

async fn preview_user(
    context: &SourceRequestContext<'_>,
    connector: Arc<SourceConnector>,
    now_ms: u64,
    subject: &str,
) -> Result<Result<MappingPreview, ConnectionTestError>, ConnectorError> {
    let source = connector.source();
    let no_user = |reason: &str| Ok(Err(ConnectionTestError::NoUserToPreview(reason.to_owned())));
    let (attributes, account) = if source.kind == SourceKind::Ldap {
        match ldap::look_up_user(&connector, LookupKey::Login(subject.trim().to_owned()), None, now_ms).await? {
            LookupOutcome::Found(attributes) => (attributes, None),
            _ => return no_user("the directory has no user with this name under base that matches filter"),
        }
    } else {
        let Ok(claims) = serde_json::from_str::<Map<String, Value>>(subject) else {
            return no_user(
                "this identity source cannot be queried without the user: pass their claims as a JSON object",
            );
        };
        let attributes = SourceAttributes { claims: Claims::from_json(&claims), ..SourceAttributes::default() };
        (
            attributes,
            UpstreamIdentity::from_claims(source, claims)
                .filter(|_| source.kind.is_oauth())
                .map(|identity| identity.account),
        )
    };
    let mut user = match connector.mapping.map_user(&attributes) {
        Ok(user) => user,
        Err(reason) => return no_user(&reason.to_string()),
    };
    if !connector.enrich_from_endpoint(&mut user).await? {
        return Err(ConnectorError::BadResponse("the endpoint does not know this user (404)".to_owned()));
    }
    if let Some(paths) = user.groups.take_if(|_| source.kind == SourceKind::Ldap) {
        user.groups = Some(ldap::check_group_names(&connector, paths).await?);
    }
    let previewed = context.services.store.transact(&context.request, |tx| {
        let Some(realm) = realm::get(tx, &source.realm)? else { return Ok(TxDecision::NoWrite(None)) };
        Ok(woad_identity_sources::preview_mapping(
            tx,
            &realm,
            &connector.mapping,
            &attributes,
            &user,
            account.as_ref(),
            &context.caller,
        )?
        .map(Some))
    });
    previewed.await?.value.map(Ok).ok_or(ConnectorError::SettingsChanged)
}

/// Shows how the source would map a user after a change. For a directory, `subject` is a user name; otherwise it is a
/// JSON object of claims. Writes nothing.
///
/// # Errors
/// See [`ConnectionTestResult`].
pub async fn preview(
    context: &SourceRequestContext<'_>,
    realm: &RealmId,
    id: &SourceId,
    change: &SourceChange,
    subject: &str,
) -> ConnectionTestResult<MappingPreview> {
    let result = async {
        match draft_connector(context, realm, id, change).await? {
            Ok((connector, now_ms)) => preview_user(context, connector, now_ms, subject).await,
            Err(error) => Ok(Err(error)),
        }
    };
    flatten_result(Box::pin(result).await)
}

async fn collect_sample(
    context: &SourceRequestContext<'_>,
    connector: &Arc<SourceConnector>,
    now_ms: u64,
    sample: &mut Vec<MappingPreview>,
) -> Result<(), ConnectorError> {
    for login in ldap::list_first_logins(connector, SAMPLE_SIZE).await? {
        let preview = preview_user(context, Arc::clone(connector), now_ms, &login).await?;
        sample.extend(preview.ok());
    }
    Ok(())
}

/// Previews the first users of a directory, except those who cannot be mapped. Writes nothing.
///
/// # Errors
/// See [`ConnectionTestResult`].
pub async fn preview_sample(
    context: &SourceRequestContext<'_>,
    realm: &RealmId,
    id: &SourceId,
) -> ConnectionTestResult<Vec<MappingPreview>> {
    let result = async {
        let (connector, now_ms) = match draft_connector(context, realm, id, &SourceChange::default()).await? {
            Ok(draft) => draft,
            Err(error) => return Ok(Err(error)),
        };
        let mut sample = Vec::new();
        let collected =
            timeout(SAMPLE_TIMEOUT, Box::pin(collect_sample(context, &connector, now_ms, &mut sample))).await;
        match collected.unwrap_or(Err(ConnectorError::Timeout)) {
            Err(error) if sample.is_empty() => Err(error),
            _ => Ok(Ok(sample)),
        }
    };
    flatten_result(Box::pin(result).await)
}
