//! `GET /login/welcome`: the page for a user who has authenticated with a provider account that is not linked to any
//! account here.
//!
//! The page is the same whether or not an account here has the user's email address.

use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, Freshness, Read, View};
use woad_enrolment::registration::is_awaiting_approval;
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{Services, cookie};
use woad_identity::realms::realm::RegistrationMode;
use woad_identity_sources::oidc_upstream::UnlinkedIdentity;

use crate::error::PageError;
use crate::html::{escape_text, internal_link, message_with_text, message_with_two_texts};
use crate::message::{self, PageMessage};
use crate::page_request::PageRequest;
use crate::{language_switcher, layout, support};

/// Returns the unlinked identity that this browser has authenticated at a provider.
pub(crate) fn read_unlinked_identity(
    page_request: &PageRequest,
    read: &dyn Read,
) -> Result<Option<UnlinkedIdentity>, AbortError> {
    UnlinkedIdentity::from_cookie(
        read,
        &page_request.call.realm.key,
        page_request.call.cookie(cookie::UNLINKED_IDENTITY),
    )
}

pub(crate) async fn show_welcome(services: Services, call: PageCall) -> Result<Response, PageError> {
    if let Some(switched) = language_switcher::handle_switch(&call) {
        return Ok(switched);
    }
    let page_request = PageRequest::new(services, call);
    let lang = page_request.lang;
    let realm = &page_request.call.realm;
    let identity = page_request
        .view(Freshness::Local, |view| read_unlinked_identity(&page_request, view))
        .await?
        .ok_or_else(|| page_request.fail(PageErrorKind::Stale))?;
    let is_waiting =
        |view: &View<'_>| is_awaiting_approval(view, &realm.key, &identity.email, &identity.to_linked_identity());
    if page_request.view(Freshness::Local, is_waiting).await? {
        let text = vec![message_with_text(lang, "confirm-waits", "organisation", &layout::organisation_name(realm))];
        return message::render(
            &page_request,
            StatusCode::OK,
            PageMessage { title: lang.text("confirm-waits-title"), text, next: None },
        )
        .await;
    }
    let link = internal_link("/account/logins/link", &lang.text("provider-welcome-link"));
    let mut paragraphs = vec![
        message_with_two_texts(
            lang,
            "provider-welcome",
            ("provider", &identity.provider),
            ("name", identity.display_label()),
        ),
        Safe(format!("{} {}", escape_text(&lang.text("register-member")), link.0)),
    ];
    let can_register = identity.can_register && !matches!(realm.row.registration(), Ok(RegistrationMode::Off) | Err(_));
    if !can_register {
        paragraphs.push(support::contact_message(
            lang,
            &realm.row,
            &layout::organisation_name(realm),
            "register-closed",
            "register-closed-general",
        ));
    }
    let next_link = can_register.then(|| ("/register".to_owned(), lang.text("login-register")));
    message::render(
        &page_request,
        StatusCode::OK,
        PageMessage { title: lang.text("provider-welcome-title"), text: paragraphs, next: next_link },
    )
    .await
}
