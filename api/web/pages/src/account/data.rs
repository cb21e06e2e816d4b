//! `GET /account/data`: everything that the realm stores about the user, as a file download.

use axum::Json;
use axum::response::{IntoResponse, Response};
use http::HeaderValue;
use http::header::CONTENT_DISPOSITION;
use raft_store_core::Freshness;
use woad_http::Services;
use woad_http::own_data::own_data;
use woad_http::page::PageCall;

use crate::error::PageError;
use crate::page;
use crate::visit::Visit;

const FILE: HeaderValue = HeaderValue::from_static("attachment; filename=\"account.json\"");

/// Returns the user's data as a JSON file. A user who has to sign in first is sent to a page afterwards, because a
/// download would leave them on the sign-in page.
pub(crate) async fn download(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visit = Visit::new(services, call);
    let session = visit.view(Freshness::Linearizable, |view| visit.session(view)).await?;
    let Some(session) = session else { return Ok(page::see_other("/login")) };
    let (store, request) = (&visit.services.store, visit.call.context.request());
    let (of, caller) = ((&visit.call.realm.key, session.user().key.1), visit.call.caller(Some(&session)));
    let found = own_data(store, &request, of, &caller).await.map_err(|error| visit.store(error))?;
    // The user may have been deleted in the meantime.
    Ok(found
        .map_or_else(|| page::see_other("/login"), |data| ([(CONTENT_DISPOSITION, FILE)], Json(data)).into_response()))
}
