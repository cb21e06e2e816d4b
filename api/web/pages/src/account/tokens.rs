//! `/account/tokens`: users list and revoke the refresh tokens that clients hold for them.

use std::cmp::Reverse;

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, View};
use woad_http::Services;
use woad_http::page::{PageCall, PageErrorKind};
use woad_identity::access::Permission;
use woad_identity::clients::client::AuthMethod;
use woad_identity::protocols::oauth::refresh::{self, ActiveRefreshToken};
use woad_identity::text::to_single_line;
use woad_identity::tokens::token::GrantId;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::client_logo;
use woad_ui::client_summary::display_name;
use woad_ui::confirmation::ConfirmationPrompt;
use woad_ui::flash::FlashMessage;
use woad_ui::menu::MenuSection;
use woad_ui::pagination::{PageSelector, Pagination};

use super::page_layout;
use crate::error::PageError;
use crate::html::message_with_two_texts;
use crate::i18n::Lang;
use crate::layout::PageLayout;
use crate::page;
use crate::time_format::{FormattedTime, format_date_time};

const PATH: &str = "/account/tokens";
const PAGE: PageSelector = PageSelector { parameter: "from", size: 20 };
/// The form field that holds the ID of the token's grant.
const GRANT_FIELD: &str = "grant";
/// The maximum number of characters shown of a token's scopes.
const MAX_SCOPE_CHARS: usize = 600;

#[derive(Template)]
#[template(path = "account_tokens.html")]
struct TokensPage {
    layout: PageLayout,
    csrf: String,
    /// The name and logo URL of each client, with its tokens.
    clients: Vec<(String, Option<String>, Vec<TokenRow>)>,
    paging: Pagination,
}

struct TokenRow {
    id: String,
    scopes: String,
    issued: FormattedTime,
    /// The time of the last refresh, or the reason why none is known.
    last_use: String,
    expires: FormattedTime,
}

impl TokenRow {
    fn new(lang: Lang, token: &ActiveRefreshToken) -> Result<Self, AbortError> {
        let (family, client) = (&token.family.row, &token.client.row);
        // Only a rotation is stored, and a confidential client may be configured not to rotate its tokens.
        let last_use = if client.reuse_refresh_token && client.auth_method()? != AuthMethod::None {
            lang.text("account-tokens-untracked")
        } else if family.previous_hash.is_empty() {
            lang.text("account-tokens-unused")
        } else {
            format_date_time(lang, family.rotated_ms).text
        };
        Ok(Self {
            id: token.family.key.1.to_string(),
            scopes: to_single_line(&family.grant()?.scope, MAX_SCOPE_CHARS),
            issued: format_date_time(lang, family.created_ms),
            last_use,
            expires: format_date_time(lang, family.expires_ms),
        })
    }
}

fn list_tokens(request: &AuthenticatedRequest, view: &View<'_>) -> Result<Vec<ActiveRefreshToken>, AbortError> {
    request.authorize_read(view, Permission::ReadOwned(request.user_id()))?.user_refresh_tokens(request.user_id())
}

fn build_page(request: &AuthenticatedRequest, view: &View<'_>) -> Result<TokensPage, AbortError> {
    let (lang, call) = (request.lang(), &request.page.call);
    let mut tokens = list_tokens(request, view)?;
    tokens.sort_by_cached_key(|ActiveRefreshToken { client, family, .. }| {
        (display_name(client).to_lowercase(), client.key.1.clone(), Reverse(family.row.created_ms))
    });
    let range = PAGE.range(call, tokens.len());
    let shown: Vec<_> = tokens.iter().take(range.end).skip(range.start).collect();
    let mut clients = Vec::new();
    for group in shown.chunk_by(|left, right| left.client.key == right.client.key) {
        let rows = group.iter().map(|token| TokenRow::new(lang, token)).collect::<Result<Vec<_>, _>>()?;
        clients.extend(
            group.first().map(|token| (display_name(&token.client).to_owned(), client_logo::url(&token.client), rows)),
        );
    }
    let (layout, csrf) = page_layout::load(request, view, MenuSection::Tokens)?;
    Ok(TokensPage { layout, csrf, clients, paging: Pagination::new(lang, call, PAGE, tokens.len()) })
}

/// Handles `GET /account/tokens`.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    Ok(page::render_console(StatusCode::OK, &request.read(|view| build_page(&request, view)).await?))
}

/// Handles `POST /account/tokens/revoke`. A missing token and another user's token get the same response.
pub(crate) async fn revoke(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    if request.is_redisplay() {
        return Ok(page::see_other(PATH));
    }
    let lang = request.lang();
    let id = request.form().get(GRANT_FIELD).and_then(|id| GrantId::parse(id).ok());
    let id = id.ok_or_else(|| request.page.fail(PageErrorKind::BadRequest))?;
    let tokens = request.read(|view| list_tokens(&request, view)).await?;
    let Some(token) = tokens.iter().find(|token| token.family.key.1 == id) else {
        return request.redirect_with_outcome(PATH, FlashMessage::failure(lang.text("account-tokens-gone"))).await;
    };
    if !request.has_confirmed(&id.to_string()) {
        let issued = format_date_time(lang, token.family.row.created_ms).text;
        let name = display_name(&token.client);
        let prompt = ConfirmationPrompt {
            title: lang.text("account-tokens-revoke-title"),
            text: vec![message_with_two_texts(lang, "account-tokens-revoke-text", ("name", name), ("time", &issued))],
            submit: lang.text("account-tokens-revoke"),
            is_destructive: true,
            action: "/account/tokens/revoke".to_owned(),
            fields: vec![(GRANT_FIELD.to_owned(), id.to_string())],
            confirmation_value: id.to_string(),
            back_url: PATH.to_owned(),
            ..ConfirmationPrompt::default()
        };
        return request.render_confirmation(MenuSection::Tokens, prompt).await;
    }
    let _already_revoked =
        request.transact(|tx| refresh::revoke_by_id(tx, request.realm(), id, &request.caller)).await?;
    request.redirect_with_outcome(PATH, FlashMessage::success(lang.text("account-tokens-revoked"))).await
}
