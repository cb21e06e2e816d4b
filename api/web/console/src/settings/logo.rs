//! `POST /settings/logo`: uploads or removes the logo shown beside the organisation's name.

use axum::response::Response;
use raft_store_core::Revision;
use woad_http::Services;
use woad_http::page::{PageFault, UploadCall};
use woad_identity::realm::{self, LogoFault, RealmPatch, UpdateRealmError};
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::outcome::Outcome;
use woad_ui::visitor::Visitor;

use super::change::draw;
use super::sheet::Sheet;

/// The form field with the file.
const LOGO: &str = "logo";

/// The logo, as shown on its settings page.
pub(super) struct Picture {
    /// The logo's URL; `None` if there is no logo.
    pub(super) href: Option<String>,
    /// The errors for a rejected upload.
    pub(super) faults: Faults,
}

impl Picture {
    pub(super) fn new(logo: Option<Revision>, fault: Option<String>) -> Self {
        Self {
            href: logo.map(|revision| format!("/woad/logo?v={}", revision.0)),
            faults: fault.map_or_else(Faults::none, |words| Faults::one(LOGO, words)),
        }
    }
}

/// Saves the uploaded logo or removes the current one. The "Remove" button submits no file.
pub(super) async fn submit(services: Services, call: UploadCall) -> Result<Response, PageError> {
    let UploadCall { page, files } = call;
    let visitor = Visitor::sending(services, page).await?;
    let sheet = Sheet::by_name("name").ok_or_else(|| visitor.visit.fail(PageFault::NotFound))?;
    // Uploaded files are not preserved when a session expires.
    if visitor.only_shows() {
        return draw(&visitor, sheet, Faults::none(), None).await;
    }
    let lang = visitor.lang();
    let removes = visitor.form().has("remove");
    let file = files.into_iter().find(|(name, _)| name == LOGO).map(|(_, file)| file.to_vec()).unwrap_or_default();
    if file.is_empty() && !removes {
        return draw(&visitor, sheet, Faults::none(), Some(lang.text("settings-logo-none"))).await;
    }
    let patch = RealmPatch { logo: Some(if removes { Vec::new() } else { file }), ..RealmPatch::default() };
    let done = visitor.transact(|tx| {
        let done = realm::update(tx, visitor.realm(), &patch, None, &visitor.caller)?;
        Ok(done.map(|done| done.map(drop)))
    });
    let fault = match done.await? {
        Ok(()) => {
            let key = if removes { "settings-logo-removed" } else { "settings-logo-saved" };
            return visitor.tell(&sheet.href(), Outcome::good(lang.text(key))).await;
        }
        Err(UpdateRealmError::Logo(LogoFault::TooLarge)) => "settings-logo-large",
        Err(UpdateRealmError::Logo(LogoFault::Side)) => "settings-logo-side",
        Err(_) => "settings-logo-no-png",
    };
    draw(&visitor, sheet, Faults::none(), Some(lang.text(fault))).await
}
