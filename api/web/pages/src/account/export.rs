//! `GET /account/data`: everything that the realm stores about the user, as a file download.

use axum::Json;
use axum::response::{IntoResponse, Response};
use http::HeaderValue;
use http::header::CONTENT_DISPOSITION;
use raft_store_core::Freshness;
use woad_http::Services;
use woad_http::data_export::export_user_data;
use woad_http::page::PageCall;

use crate::error::PageError;
use crate::page;
use crate::page_request::PageRequest;

const ATTACHMENT: HeaderValue = HeaderValue::from_static("attachment; filename=\"account.json\"");

/// Returns the user's data as a JSON file. A user who has to sign in first is sent to a page afterwards, because a
/// download would leave them on the sign-in page.
pub(crate) async fn download_data(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visit = PageRequest::new(services, call);
    let session = visit.view(Freshness::Linearizable, |view| visit.session(view)).await?;
    let Some(session) = session else { return Ok(page::see_other("/login")) };
    let store = &visit.services.store;
    let request = visit.call.context.store_request();
    let realm = &visit.call.realm.key;
    let id = session.user().key.1;
    let caller = visit.call.caller(Some(&session));
    let export =
        export_user_data(store, &request, realm, id, &caller).await.map_err(|error| visit.store_error(error))?;
    // The user may have been deleted in the meantime.
    Ok(export.map_or_else(
        || page::see_other("/login"),
        |data| ([(CONTENT_DISPOSITION, ATTACHMENT)], Json(data)).into_response(),
    ))
}
