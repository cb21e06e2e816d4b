//! Determines a request's host and the realm that is served on it.

use std::sync::Arc;

use http::header::HOST;
use http::request::Parts;
use http::{HeaderMap, Uri};
use raft_store_core::{AbortError, Freshness, StoreError, StoredRecord, View};
use woad_identity::query_cache::{CachedResult, size};
use woad_identity::realms::realm::{self, HostName, Realm, Realms};

use crate::context::RequestContext;
use crate::error::{ErrorFormat, HttpRequestError, OAuthError};
use crate::incoming::Rejection;
use crate::services::Services;

/// The time after which clients should repeat a request to a realm that is being restored.
const RESTORE_RETRY_AFTER: std::time::Duration = std::time::Duration::from_secs(10);

/// Returns the request's host.
///
/// # Errors
/// [`HttpRequestError::ConflictingHeaders`] when the request specifies no host or two;
/// [`HttpRequestError::Misdirected`] when the value is not a valid host.
pub fn from_parts(parts: &Parts) -> Result<HostName, HttpRequestError> {
    parse_host(&parts.uri, &parts.headers)
}

/// Returns the request's host, but only if it is needed to choose between the realm's issuers.
pub(crate) fn for_previous_issuers(realm: &Realm, parts: &Parts) -> Option<HostName> {
    if realm.previous_issuers.is_empty() { None } else { from_parts(parts).ok() }
}

fn parse_host(uri: &Uri, headers: &HeaderMap) -> Result<HostName, HttpRequestError> {
    let mut headers = headers.get_all(HOST).iter();
    let header =
        headers.next().map(|value| value.to_str().map_err(|_| HttpRequestError::ConflictingHeaders)).transpose()?;
    if headers.next().is_some() {
        return Err(HttpRequestError::ConflictingHeaders);
    }
    let authority = uri.authority().map(http::uri::Authority::as_str);
    let first = authority.or(header);
    let second = authority.and(header);
    let name = HostName::parse(first.ok_or(HttpRequestError::ConflictingHeaders)?)
        .map_err(|_| HttpRequestError::Misdirected)?;
    if second.is_some_and(|second| HostName::parse(second).as_ref() != Ok(&name)) {
        return Err(HttpRequestError::ConflictingHeaders);
    }
    Ok(name)
}

/// The failure to find the realm for a request.
#[derive(Debug, thiserror::Error)]
pub enum RealmLookupError {
    /// The request has no valid host, or no realm has that host.
    #[error(transparent)]
    Rejected(#[from] HttpRequestError),
    /// The store is unavailable.
    #[error(transparent)]
    Store(#[from] StoreError),
}

/// Returns the realm that is served on the request's host.
///
/// The realm is read from this replica's state. A quorum is consulted only if it is not found there, so that a realm
/// created through another replica is found immediately.
///
/// # Errors
/// See [`RealmLookupError`].
pub async fn resolve_realm(
    services: &Services,
    context: &RequestContext,
    parts: &Parts,
) -> Result<StoredRecord<Realms>, RealmLookupError> {
    resolve_shared_realm(services, context, parts).await.map(Arc::unwrap_or_clone)
}

/// Works like [`resolve_realm`], without copying the record.
pub(crate) async fn resolve_shared_realm(
    services: &Services,
    context: &RequestContext,
    parts: &Parts,
) -> Result<Arc<StoredRecord<Realms>>, RealmLookupError> {
    let host = from_parts(parts)?;
    if let Some(realm) = services.realms_by_host.get(&host, services.store.applied()) {
        return Ok(realm);
    }
    let request = context.store_request();
    for freshness in [Freshness::Local, Freshness::Linearizable] {
        let found = services.store.view(&request, freshness, |view| find_cached_realm(services, view, &host)).await?;
        if let Some(realm) = found.value {
            services.realms_by_host.insert(host, Arc::clone(&realm), found.revision);
            return Ok(realm);
        }
    }
    if services.store.view(&request, Freshness::Local, |view| realm::is_host_restoring(view, &host)).await?.value {
        return Err(StoreError::Unavailable { retry_after: RESTORE_RETRY_AFTER }.into());
    }
    Err(HttpRequestError::Misdirected.into())
}

/// The result of looking up a host, in the query cache.
struct RealmAtHost(Arc<StoredRecord<Realms>>);

impl CachedResult for RealmAtHost {
    fn estimated_bytes(&self) -> usize {
        size::of_record(&self.0)
    }
}

fn find_cached_realm(
    services: &Services,
    view: &View<'_>,
    host: &HostName,
) -> Result<Option<Arc<StoredRecord<Realms>>>, AbortError> {
    let find = |view: &View<'_>| Ok(realm::find_by_host(view, host)?.map(Arc::new).map(RealmAtHost).ok_or(()));
    Ok(services.query_cache.get_or_run(view, host, find)?.ok().map(|found| Arc::clone(&found.0)))
}

/// Looks up the realm in this replica's state only, for the error page of a rejected request.
pub(crate) async fn find_local_realm(
    services: &Services,
    context: &RequestContext,
    uri: &Uri,
    headers: &HeaderMap,
) -> Option<StoredRecord<Realms>> {
    let host = parse_host(uri, headers).ok()?;
    let request = context.store_request();
    let found = services.store.view(&request, Freshness::Local, |view| realm::find_by_host(view, &host)).await;
    found.ok()?.value
}

/// Returns the OAuth error response for a request whose realm was not found.
pub(crate) fn reject_unknown_realm(error: RealmLookupError) -> Rejection {
    match error {
        RealmLookupError::Rejected(rejection) => rejection.respond(ErrorFormat::OAuth).into(),
        RealmLookupError::Store(error) => OAuthError::from(error).into(),
    }
}

#[cfg(test)]
mod tests {
    use woad_identity::Caller;
    use woad_identity::realms::realm::RealmPatch;
    use woad_test_realm::{HOST_NAME, TestRealm, vo};

    use super::*;
    use crate::context::Peer;
    use crate::metrics::Metrics;

    fn parse(uri: &str, hosts: &[&str]) -> Result<String, HttpRequestError> {
        let mut request = http::Request::builder().uri(uri);
        for host in hosts {
            request = request.header(HOST, *host);
        }
        let (parts, ()) = request.body(()).unwrap().into_parts();
        from_parts(&parts).map(|host| host.as_str().to_owned())
    }

    #[tokio::test]
    async fn realm_change_is_visible_to_the_next_request() {
        let fixture = TestRealm::new(crate::tables());
        let services = Services::new(fixture.store(), Metrics::register(&prometheus::Registry::new()).unwrap());
        let (parts, ()) = http::Request::get("/token").header(HOST, HOST_NAME).body(()).unwrap().into_parts();
        let realm_name = async || {
            let found = resolve_realm(&services, &RequestContext::new(Peer::Unknown), &parts).await;
            found.unwrap().row.display_name
        };
        let before = realm_name().await;
        assert_eq!(realm_name().await, before);
        let patch = RealmPatch { display_name: Some("Renamed".to_owned()), ..RealmPatch::default() };
        fixture.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
        assert_eq!(realm_name().await, "Renamed");
    }

    #[test]
    fn uri_authority_and_host_header_must_agree() {
        let expected_host = || Ok("iam.example".to_owned());
        assert_eq!(parse("/token", &["IAM.example"]), expected_host());
        assert_eq!(parse("https://iam.example/token", &[]), expected_host());
        assert_eq!(parse("https://iam.example/token", &["iam.example:443"]), expected_host());
        for (uri, hosts, error) in [
            ("https://iam.example/token", &["evil.example"][..], HttpRequestError::ConflictingHeaders),
            ("/token", &[], HttpRequestError::ConflictingHeaders),
            ("/token", &["iam.example", "iam.example"], HttpRequestError::ConflictingHeaders),
            ("/token", &["iam.example/x"], HttpRequestError::Misdirected),
            ("/token", &["user@iam.example"], HttpRequestError::Misdirected),
        ] {
            assert_eq!(parse(uri, hosts), Err(error), "{uri} {hosts:?}");
        }
    }
}
