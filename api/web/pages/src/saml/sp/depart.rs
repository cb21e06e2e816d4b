//! The redirect to a SAML IdP.

use axum::response::Response;
use raft_store_core::{Abort, Freshness, Read, View};
use woad_connectors::Remote;
use woad_http::Services;
use woad_http::page::{PageCall, PageFault};
use woad_identity_sources::provider::Departure;
use woad_identity_sources::saml::{self, institutes};
use woad_identity_sources::setting;
use woad_ui::address;

use crate::error::PageError;
use crate::login::provider::depart::{LINK, path};
use crate::login::provider::failure::Failure;
use crate::page;
use crate::visit::Visit;

/// The parameter with an IdP's entity ID, named as in INDIGO IAM.
pub(super) const IDP: &str = "idp";

/// Returns the sign-in URL at the selected IdP, or at the only one. Otherwise, the error is a redirect to the discovery
/// page.
pub(crate) async fn depart(
    visit: &Visit,
    remote: &Remote,
    departure: &Departure,
    going: &str,
) -> Result<String, PageError> {
    let (source, query) = (remote.source(), &visit.call.query);
    let look = |view: &View<'_>| {
        let institute = match query.get(IDP) {
            Some(entity_id) => institutes::find(view, source, entity_id)?,
            None => institutes::only(view, source)?,
        };
        Ok((institute, view.now().0 / 1000))
    };
    let (institute, now) = visit.view(Freshness::Local, look).await?;
    let Some((institute, us)) = institute.zip(remote.service_provider(&visit.call.realm.row)) else {
        let carried = [("continue", going), (LINK, query.get(LINK).unwrap_or_default())];
        let choice = page::see_other(&address::of(&format!("{}/institutes", path(source)), &carried));
        return Err(PageError::instead(if source.is_on(setting::FEDERATION) {
            choice
        } else {
            Failure::Down.page(source, going)
        }));
    };
    Ok(saml::sign_in(&us, (source, &institute), (departure, going), now))
}

/// Returns a redirect to the IdP with this entity ID, if an identity source has it.
pub(crate) fn hinted(visit: &Visit, read: &impl Read, entity_id: &str, going: &str) -> Result<Option<Response>, Abort> {
    let found = institutes::everywhere(read, &visit.call.realm.key, entity_id)?.into_iter().next();
    Ok(found.map(|(source, _)| page::see_other(&address::of(&path(&source), &[(IDP, entity_id), ("continue", going)]))))
}

/// Handles `GET /saml/login` and `GET /saml/discovery`.
pub(crate) async fn indigo_login(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visit = Visit::new(services, call);
    let look = |view: &View<'_>| {
        let hinted = hinted(&visit, view, visit.call.query.get(IDP).unwrap_or_default(), "")?;
        Ok(hinted.or(super::named(&visit, view)?.map(|remote| page::see_other(&path(remote.source())))))
    };
    visit.view(Freshness::Local, look).await?.ok_or_else(|| visit.fail(PageFault::NotFound))
}
