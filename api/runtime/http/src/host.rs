//! Determines a request's host and the realm that is served on it.

use http::header::HOST;
use http::request::Parts;
use http::{HeaderMap, Uri};
use raft_store_core::{Freshness, StoreError, Stored};
use woad_identity::realm::{self, HostName, Realms};

use crate::context::RequestContext;
use crate::error::RequestRejected;
use crate::services::Services;

/// Returns the request's host.
///
/// # Errors
/// [`RequestRejected::ConflictingHeaders`] when the request specifies no host or two; [`RequestRejected::Misdirected`]
/// when the value is not a valid host.
pub fn host(parts: &Parts) -> Result<HostName, RequestRejected> {
    named_host(&parts.uri, &parts.headers)
}

fn named_host(uri: &Uri, headers: &HeaderMap) -> Result<HostName, RequestRejected> {
    let mut headers = headers.get_all(HOST).iter();
    let header =
        headers.next().map(|value| value.to_str().map_err(|_| RequestRejected::ConflictingHeaders)).transpose()?;
    if headers.next().is_some() {
        return Err(RequestRejected::ConflictingHeaders);
    }
    let authority = uri.authority().map(http::uri::Authority::as_str);
    let (first, second) = (authority.or(header), authority.and(header));
    let name =
        HostName::parse(first.ok_or(RequestRejected::ConflictingHeaders)?).map_err(|_| RequestRejected::Misdirected)?;
    if second.is_some_and(|second| HostName::parse(second).as_ref() != Ok(&name)) {
        return Err(RequestRejected::ConflictingHeaders);
    }
    Ok(name)
}

/// The failure to find the realm for a request.
#[derive(Debug, thiserror::Error)]
pub enum NoRealm {
    /// The request has no valid host, or no realm has that host.
    #[error(transparent)]
    Refused(#[from] RequestRejected),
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
/// See [`NoRealm`].
pub async fn realm(services: &Services, context: &RequestContext, parts: &Parts) -> Result<Stored<Realms>, NoRealm> {
    let host = host(parts)?;
    if let Some(realm) = services.hosts.get(&host, services.store.applied()) {
        return Ok(realm);
    }
    let request = context.request();
    for fresh in [Freshness::Local, Freshness::Linearizable] {
        let found = services.store.view(&request, fresh, |view| realm::by_host(view, &host)).await?;
        if let Some(realm) = found.answer {
            services.hosts.keep(host, realm.clone(), found.revision);
            return Ok(realm);
        }
    }
    Err(RequestRejected::Misdirected.into())
}

/// Looks up the realm in this replica's state only, for the error page of a rejected request.
pub(crate) async fn known_realm(
    services: &Services,
    context: &RequestContext,
    uri: &Uri,
    headers: &HeaderMap,
) -> Option<Stored<Realms>> {
    let host = named_host(uri, headers).ok()?;
    let request = context.request();
    let found = services.store.view(&request, Freshness::Local, |view| realm::by_host(view, &host)).await;
    found.ok()?.answer
}

#[cfg(test)]
mod tests {
    use woad_identity::Caller;
    use woad_identity::realm::RealmPatch;
    use woad_test_realm::{HOST_NAME, TestRealm, vo};

    use super::*;
    use crate::context::Peer;
    use crate::metrics::Metrics;

    fn host_of(uri: &str, hosts: &[&str]) -> Result<String, RequestRejected> {
        let mut request = http::Request::builder().uri(uri);
        for host in hosts {
            request = request.header(HOST, *host);
        }
        let (parts, ()) = request.body(()).unwrap().into_parts();
        host(&parts).map(|host| host.as_str().to_owned())
    }

    #[tokio::test]
    async fn a_changed_realm_is_found_by_the_next_request() {
        let world = TestRealm::new(crate::tables());
        let services = Services::new(world.store(), Metrics::register(&prometheus::Registry::new()).unwrap());
        let (parts, ()) = http::Request::get("/token").header(HOST, HOST_NAME).body(()).unwrap().into_parts();
        let name = async || {
            let found = realm(&services, &RequestContext::new(Peer::Unknown), &parts).await;
            found.unwrap().row.display_name
        };
        let before = name().await;
        assert_eq!(name().await, before);
        let patch = RealmPatch { display_name: Some("Renamed".to_owned()), ..RealmPatch::default() };
        world.decided(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
        assert_eq!(name().await, "Renamed");
    }

    #[test]
    fn host_comes_from_authority_or_header_and_they_agree() {
        let here = || Ok("iam.example".to_owned());
        assert_eq!(host_of("/token", &["IAM.example"]), here());
        assert_eq!(host_of("https://iam.example/token", &[]), here());
        assert_eq!(host_of("https://iam.example/token", &["iam.example:443"]), here());
        for (uri, hosts, error) in [
            ("https://iam.example/token", &["evil.example"][..], RequestRejected::ConflictingHeaders),
            ("/token", &[], RequestRejected::ConflictingHeaders),
            ("/token", &["iam.example", "iam.example"], RequestRejected::ConflictingHeaders),
            ("/token", &["iam.example/x"], RequestRejected::Misdirected),
            ("/token", &["user@iam.example"], RequestRejected::Misdirected),
        ] {
            assert_eq!(host_of(uri, hosts), Err(error), "{uri} {hosts:?}");
        }
    }
}
