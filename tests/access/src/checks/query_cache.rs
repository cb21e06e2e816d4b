//! A cached query must return what it would return without the cache, whatever has happened since it was cached.

use std::sync::Arc;

use raft_store_core::{AbortError, View};
use woad_identity::protocols::forward_auth;
use woad_identity::query_cache::CachedResult;
use woad_identity::tokens::token::{self, Introspection};

use crate::outcome::{CheckResult, Violation};
use crate::world::{PORTAL, RealmRecord, SecretKind, World, to_protected_origin};

struct CachedIntrospection(Introspection);

impl CachedResult for CachedIntrospection {
    fn estimated_bytes(&self) -> usize {
        0
    }
}

pub(crate) fn check(world: &World) -> CheckResult {
    check_introspection(world)?;
    check_forward_auth(world)
}

/// Checks the newest proxy cookie of each user with and without the world's cache.
fn check_forward_auth(world: &World) -> CheckResult {
    for user in world.known_users.keys().copied() {
        let secrets = &mut world.wallet.held_by(Some(user));
        let Some(cookie) = secrets.rfind(|secret| secret.kind == SecretKind::ProxyCookie) else { continue };
        let (target, text) = (to_protected_origin(&cookie.client), Some(cookie.text.as_str()));
        let results = world.query(|view, realm| {
            let cached = forward_auth::check_cached(view, &world.query_cache, realm, &target, text)?;
            Ok((cached.map(Arc::unwrap_or_clone), forward_auth::check(view, realm, &target, text)?))
        });
        match results {
            Ok((cached, fresh)) if cached == fresh => {}
            other => return Err(Violation::new("query cache", format!("cached and fresh cookie check: {other:?}"))),
        }
    }
    Ok(())
}

/// Introspects the newest access token of each holder with and without the world's cache.
fn check_introspection(world: &World) -> CheckResult {
    let Ok(portal) = world.authenticate_client(PORTAL) else { return Ok(()) };
    for holder in [None].into_iter().chain(world.known_users.keys().copied().map(Some)) {
        let secrets = &mut world.wallet.held_by(holder);
        let Some(token) = secrets.rfind(|secret| secret.kind == SecretKind::AccessToken) else { continue };
        if token.revoked_by.is_some() && !world.wallet.revoked_holders.contains(&holder) {
            continue;
        }
        let introspect = |view: &View<'_>, realm: &RealmRecord| -> Result<_, AbortError> {
            view.depend_on(realm)?;
            view.depend_on(portal.stored())?;
            token::introspect(view, realm, &world.keys, &portal, &token.text)
        };
        let results = world.query(|view, realm| {
            let cached = world
                .query_cache
                .get_or_run(view, &token.text, |view| Ok(introspect(view, realm)?.map(CachedIntrospection)))?;
            Ok((cached.map(|result| result.0.clone()), introspect(view, realm)?))
        });
        match results {
            Ok((cached, fresh)) if cached == fresh => {}
            other => return Err(Violation::new("query cache", format!("cached and fresh introspection: {other:?}"))),
        }
    }
    Ok(())
}
