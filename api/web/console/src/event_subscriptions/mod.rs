//! `/webhooks`: event subscriptions, which are webhooks, Shared Signals streams and SCIM targets.

mod deliveries;
mod event_selection;
mod form;
mod list;
mod save;
mod scim_options;
mod show;
mod status;
mod submit;

#[cfg(test)]
mod tests;

use raft_store_core::Revision;
use woad_events::{SubscriptionKind, SubscriptionView};
use woad_http::page::PageErrorKind;
use woad_http::{Form, Route, Services};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::urls;

use crate::panel;

const PATH: &str = "/webhooks";
/// The path of release 0.3, which specifies a subscription in the parameter `name`.
const LEGACY_PATH: &str = "/access/receivers";
/// The form field with the revision on which the form is based.
const REVISION: &str = "revision";

pub(crate) fn routes() -> Vec<Route<Services>> {
    vec![
        Route::get(PATH, list::show),
        Route::post(PATH, submit::submit),
        Route::get("/webhooks/new", form::show_new),
        Route::get("/webhooks/{id}", show::show),
        Route::get("/webhooks/{id}/edit", form::show_existing),
        Route::get(LEGACY_PATH, list::show),
        Route::post(LEGACY_PATH, submit::submit),
    ]
}

/// Returns the URL of a subscription's page.
pub(crate) fn href(id: &str) -> String {
    urls::with_segment(PATH, id)
}

/// The icon and the message keys of a kind of subscription.
struct KindLabels {
    icon: &'static str,
    name: &'static str,
    description: &'static str,
    add: &'static str,
}

impl From<SubscriptionKind> for KindLabels {
    fn from(kind: SubscriptionKind) -> Self {
        let (icon, name, description, add) = match kind {
            SubscriptionKind::Webhook => {
                ("hook", "subscriptions-webhook", "subscriptions-webhook-text", "subscriptions-new")
            }
            SubscriptionKind::Ssf => ("pulse", "subscriptions-ssf", "subscriptions-ssf-text", "subscriptions-new-ssf"),
            SubscriptionKind::Scim => {
                ("group", "subscriptions-scim", "subscriptions-scim-text", "subscriptions-new-scim")
            }
        };
        Self { icon, name, description, add }
    }
}

/// Loads a subscription with the revision of its settings.
async fn load(request: &AuthenticatedRequest, id: &str) -> Result<(SubscriptionView, Revision), PageError> {
    let found = panel::query(request, |view| {
        let subscriptions = woad_events::list(view, request.realm(), &request.caller)?;
        let revision = woad_events::find_revision(view, request.realm(), id, &request.caller)?;
        Ok(subscriptions.into_iter().find(|subscription| subscription.id == id).zip(revision))
    });
    found.await?.ok().flatten().ok_or_else(|| request.page.fail(PageErrorKind::NotFound))
}

/// Returns the revision for a form that is shown again: the one on which its input is based.
fn base_revision(form: &Form, stored: Revision) -> String {
    form.get(REVISION).map_or_else(|| stored.0.to_string(), str::to_owned)
}
