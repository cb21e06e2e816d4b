//! The admin API at a realm's own URL, for users who have signed in with `woadctl login` (ADR 0072).

#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use axum::Json;
use http::StatusCode;
use raft_store_core::{Freshness, View};
use serde::Deserialize;
use woad_admin_api::login::LoginView;
use woad_http::{
    BearerCall, ErrorFormat, IncomingRequest, Problem, Rejection, RequirementKind, RouteRequirement, Services,
    TokenLocation,
};
use woad_identity::access::{self, Permission};
use woad_identity::transaction_step::HandlerError;

use crate::call::ClusterCall;
use crate::denial;

/// A request with a valid access token of the realm that its host selects. It is not yet authorized.
pub(crate) struct LoginCall(BearerCall);

#[derive(Deserialize)]
struct RealmPath {
    realm: String,
}

impl RouteRequirement<Services> for LoginCall {
    const KIND: RequirementKind = RequirementKind::AccessToken;
    const OWN_PATH_PARAMS: &'static [&'static str] = &["realm"];

    async fn admit(services: &Services, incoming: IncomingRequest) -> Result<Self, Rejection> {
        BearerCall::authenticate(services, incoming, TokenLocation::Header, ErrorFormat::Problem).await.map(Self)
    }
}

impl LoginCall {
    /// Checks that the path specifies the token's realm, and that the user has the permission there. The body is read
    /// only afterwards.
    pub(crate) async fn authorize(self, services: Services, permission: Permission) -> Result<ClusterCall, Rejection> {
        let caller = self.0.caller().at_admin_api();
        let BearerCall { mut incoming, realm, .. } = self.0;
        let realm = realm.key.clone();
        let path: RealmPath = incoming.path().await.map_err(|rejection| rejection.respond(ErrorFormat::Problem))?;
        if !path.realm.eq_ignore_ascii_case(realm.as_str()) {
            let detail = format!("This login is valid only for the realm {realm}");
            return Err(Problem::new(StatusCode::FORBIDDEN, detail).with_kind("other-realm").into());
        }
        let request = incoming.context.store_request();
        let check = |view: &View<'_>| -> Result<(), HandlerError<Problem>> {
            access::authorize_cli_login(view, &realm, &caller)?;
            access::authorize(view, &realm, &caller, permission)?;
            Ok(())
        };
        services.view(&request, Freshness::Linearizable, |view| check(view).map_err(denial::explain)).await?;
        ClusterCall::from_request(services, caller, permission, incoming).await
    }
}

/// Handles `GET /v1/whoami`.
pub(crate) async fn whoami(services: Services, LoginCall(call): LoginCall) -> Result<Json<LoginView>, Problem> {
    let caller = call.caller().at_admin_api();
    let request = call.incoming.context.store_request();
    let realm = call.realm.key.clone();
    let load = |view: &View<'_>| -> Result<LoginView, HandlerError<Problem>> {
        let user = access::authorize_cli_login(view, &realm, &caller)?;
        let id = user.key.1;
        let assignments = access::authorize_read(view, &realm, &caller, Permission::ReadUser(id))?.user_roles(&user)?;
        let roles: BTreeSet<&str> = assignments.iter().map(|assignment| assignment.role.name()).collect();
        Ok(LoginView {
            realm: realm.to_string(),
            user: id.to_string(),
            user_name: user.row.user_name,
            roles: roles.into_iter().map(str::to_owned).collect(),
        })
    };
    services.view(&request, Freshness::Linearizable, |view| load(view).map_err(denial::explain)).await.map(Json)
}
