//! `POST /identity-managers/{id}`: handles the buttons on an identity source's page.

use axum::response::Response;
use woad_connectors::connection_check;
use woad_http::page::PageCall;
use woad_http::{Services, WithPath};
use woad_identity::SourceId;
use woad_identity::access::Permission;
use woad_identity::opaque_token::OpaqueToken;
use woad_identity::references::ReferenceTarget;
use woad_identity_sources::{SourceChange, SourceChangeError, SourceView, scim_keys, sync_runs};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::confirmation::ConfirmationPrompt;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_fields::ACTION_FIELD;
use woad_ui::html::plain;
use woad_ui::menu::MenuSection;
use woad_ui::page;

use super::show::{ActionOutput, render};
use super::{LIST_PATH, href, load_source, request_context};
use crate::path::IdPath;
use crate::references::DeletionNotice;

const KEY: &str = "key";

/// Shows a confirmation page with a title, a description of the effect and a button label. `confirmation` is the value
/// that the user confirms.
async fn confirm(
    request: &AuthenticatedRequest,
    source: &SourceView,
    [title, texts, submit]: [String; 3],
    confirmation: &str,
) -> Result<Response, PageError> {
    let fields = [ACTION_FIELD, KEY]
        .map(|name| (name.to_owned(), request.form().get(name).unwrap_or_default().to_owned()))
        .into();
    let action = href(&source.id);
    let back_url = href(&source.id);
    let texts = vec![plain(&texts)];
    request
        .render_confirmation(
            MenuSection::IdentitySources,
            ConfirmationPrompt {
                title,
                text: texts,
                submit,
                action,
                fields,
                confirmation_value: confirmation.to_owned(),
                back_url,
                ..ConfirmationPrompt::default()
            },
        )
        .await
}

async fn request_sync(
    request: &AuthenticatedRequest,
    id: &SourceId,
    dry_run: bool,
    approved_suspensions: u64,
) -> Result<FlashMessage, PageError> {
    let requested = request
        .transact(|tx| sync_runs::request_sync(tx, request.realm(), id, dry_run, approved_suspensions, &request.caller))
        .await?;
    Ok(if requested.is_ok() {
        FlashMessage::success(request.lang().text("source-reading"))
    } else {
        FlashMessage::failure(request.lang().text("source-off"))
    })
}

pub(super) async fn submit(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let (id, source) = load_source(&request, &path).await?;
    let lang = request.lang();
    let realm = request.realm();
    let caller = &request.caller;
    let field_value = |name: &str| request.form().get(name).unwrap_or_default();
    let waiting = source.sync.as_ref().map_or(0, |sync| sync.pending_suspensions);
    let outcome = match if request.is_redisplay() { "" } else { field_value(ACTION_FIELD) } {
        "sync" => request_sync(&request, &id, false, 0).await?,
        "dry-run" => request_sync(&request, &id, true, 0).await?,
        "agree" if request.has_confirmed(&waiting.to_string()) => request_sync(&request, &id, false, waiting).await?,
        "agree" => {
            let texts = [
                lang.with("source-agree-title", "count", waiting),
                lang.text("source-agree-text"),
                lang.text("source-agree"),
            ];
            return confirm(&request, &source, texts, &waiting.to_string()).await;
        }
        "preview" => {
            let user = request.form().get("person").unwrap_or_else(|| field_value("lines-claims")).to_owned();
            let result =
                connection_check::preview(&request_context(&request), realm, &id, &SourceChange::default(), &user)
                    .await
                    .map_err(|error| request.page.store_error(error))?;
            return render(
                &request,
                source,
                ActionOutput { key: None, user, preview: Some(result.map_err(|error| error.to_string())) },
            )
            .await;
        }
        "add-key" => {
            let key = OpaqueToken::from_random(&request.page.random()?);
            if request.transact(|tx| scim_keys::add(tx, realm, &id, &key, 0, caller)).await?.is_ok() {
                let action_result = ActionOutput { key: Some(key.reveal().to_owned()), ..ActionOutput::default() };
                return render(&request, load_source(&request, &path).await?.1, action_result).await;
            }
            FlashMessage::failure(lang.text("source-key-not-created"))
        }
        "remove-key" if request.has_confirmed(field_value(KEY)) => {
            // Removing a key that no longer exists counts as success.
            let _ = request.transact(|tx| scim_keys::remove(tx, realm, &id, field_value(KEY), caller)).await?;
            FlashMessage::success(lang.text("source-key-removed"))
        }
        "remove-key" => {
            let texts = [
                lang.with("source-key-remove-title", "key", field_value(KEY)),
                lang.text("source-key-remove-text"),
                lang.text("source-key-remove"),
            ];
            return confirm(&request, &source, texts, field_value(KEY)).await;
        }
        "delete" if request.has_confirmed(id.as_str()) => {
            match request.transact(|tx| woad_identity_sources::delete(tx, realm, &id, caller)).await? {
                Err(SourceChangeError::HasUsers) => FlashMessage::failure(lang.text("source-has-users")),
                _ => {
                    return request
                        .redirect_with_outcome(
                            LIST_PATH,
                            FlashMessage::success(lang.with("source-deleted", "name", source.name.as_str())),
                        )
                        .await;
                }
            }
        }
        "delete" => {
            let notice = DeletionNotice::read(
                &request,
                Permission::ReadRealm,
                &[ReferenceTarget::IdentitySource(id.to_string())],
            )
            .await?;
            let texts = [
                lang.with("source-delete-title", "name", source.name.as_str()),
                [lang.text("source-delete-text")].into_iter().chain(notice.cascade).collect::<Vec<_>>().join(" "),
                lang.text("source-delete"),
            ];
            return confirm(&request, &source, texts, id.as_str()).await;
        }
        _ => return Ok(page::see_other(&href(id.as_str()))),
    };
    request.redirect_with_outcome(&href(id.as_str()), outcome).await
}
