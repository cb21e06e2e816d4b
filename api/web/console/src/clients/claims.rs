//! `GET /applications/{id}/claims`: a client's claims, with a preview of its tokens.

use askama::Template;
use axum::response::Response;
use raft_store_core::{AbortError, StoredRecord, View};
use serde_json::{Map, Value};
use woad_http::page::PageCall;
use woad_http::{Services, WithPath};
use woad_identity::ClientId;
use woad_identity::access::Permission;
use woad_identity::clients::client::Clients;
use woad_identity::text::to_single_line;
use woad_identity::tokens::custom_claim::{self, ClaimDefinition, ClaimOwner};
use woad_identity::tokens::token::{TokenPreview, preview_tokens};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::i18n::Lang;
use woad_ui::input::FormInput;
use woad_ui::layout::PageLayout;
use woad_ui::urls;

use super::custom_claim::DESTINATIONS;
use super::setting::ClientJson;
use super::settings_catalogue::claim_settings;
use super::tabs::{ClientHeader, ClientTab, TabPage};
use super::{href, path_client_id, token_profile, user_check};
use crate::path::IdPath;

/// The length at which a token's claims are cut off, to limit the size of the page.
const MAX_PREVIEW_CHARS: usize = 8000;
const MAX_EXPRESSION_CHARS: usize = 120;

#[derive(Template)]
#[template(path = "client_claims.html")]
struct ClaimsPage {
    layout: PageLayout,
    header: ClientHeader,
    scope_inputs: Vec<FormInput>,
    custom_claims: Vec<CustomClaimRow>,
    can_edit_claims: bool,
    user_picker: Option<FormInput>,
    /// The title and JSON of each set of claims.
    snippets: Vec<(String, String)>,
    /// The reason why no token would be issued.
    denial: Option<String>,
    errors: FormErrors,
}

impl TabPage for ClaimsPage {
    fn pickers(&mut self) -> Vec<&mut FormInput> {
        self.user_picker.iter_mut().collect()
    }
}

struct CustomClaimRow {
    name: String,
    href: String,
    expression: String,
    destinations: Vec<String>,
}

impl CustomClaimRow {
    fn new(lang: Lang, id: &ClientId, name: String, definition: &ClaimDefinition) -> Self {
        let destinations =
            DESTINATIONS.iter().filter(|(name, _)| definition.destinations.iter().any(|own| own == name));
        Self {
            href: urls::build(&href(id, "/claim"), &[("name", &name)]),
            name,
            expression: to_single_line(&definition.expression, MAX_EXPRESSION_CHARS),
            destinations: destinations.map(|(_, label)| lang.text(label)).collect(),
        }
    }
}

fn build_snippets(lang: Lang, preview: TokenPreview) -> Vec<(String, String)> {
    let attributes: Map<_, _> =
        preview.saml_attributes.into_iter().map(|(name, values)| (name, values.into())).collect();
    let sets = [
        ("token-preview-id-token", preview.id_token),
        ("token-preview-access-token", preview.access_token),
        ("token-preview-userinfo", preview.userinfo),
        ("clients-saml-attributes", attributes),
    ];
    let snippets = sets.into_iter().filter(|(_, claims)| !claims.is_empty()).map(|(title, claims)| {
        let mut json = format!("{:#}", Value::Object(claims));
        if let Some((end, _)) = json.char_indices().nth(MAX_PREVIEW_CHARS) {
            json.replace_range(end.., "…");
        }
        (lang.text(title), json)
    });
    snippets.collect()
}

/// Previews the picked user's tokens. A caller who may not read other users' claims gets their own, and no picker.
fn load_preview(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    client: &StoredRecord<Clients>,
    header: &ClientHeader,
) -> Result<(Option<FormInput>, Option<TokenPreview>), AbortError> {
    let mut user = user_check::find_chosen_user(request, view)?;
    if !header.can_read_realm || header.kind.is_service() {
        let realm = &request.page.call.realm;
        let own = preview_tokens(view, realm, Some(&client.key.1), None, &request.session, &request.caller)?;
        return Ok((None, own.ok().filter(|_| !header.kind.is_saml())));
    }
    let mut picker = user_check::build_picker(request, "client-claims-preview-as");
    if picker.value.is_empty() {
        picker.value.clone_from(&user.insert(request.session.user().clone()).row.user_name);
    }
    Ok((Some(picker), user.map_or(Ok(None), |user| user_check::preview_for_user(request, view, client, user.key.1))?))
}

pub(super) async fn show(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let id = path_client_id(&request, &path)?;
    let lang = request.lang();
    ClientTab::Claims
        .render(&request, &id, &FormErrors::empty(), |view, client, layout, header| {
            let profile = token_profile(&request, &client.row)?;
            let fields = ClientJson::from_iter([("scope".to_owned(), client.row.scope.as_str().into())]);
            let settings = claim_settings(profile).filter(|setting| (setting.applies_to)(&client.row));
            let claims = custom_claim::list(view, request.realm(), &ClaimOwner::Client(id.clone()), &request.caller)?;
            let (user_picker, preview) = load_preview(&request, view, client, &header)?;
            let error = preview.as_ref().and_then(TokenPreview::error);
            Ok(ClaimsPage {
                scope_inputs: settings.map(|setting| setting.input(lang, &setting.value(&fields, profile))).collect(),
                custom_claims: claims
                    .into_iter()
                    .map(|(name, claim)| CustomClaimRow::new(lang, &id, name, &claim))
                    .collect(),
                can_edit_claims: request.has_permission(view, Permission::Administer)?,
                user_picker,
                denial: error.map(|error| user_check::describe_denial(lang, error, !header.kind.is_service())),
                snippets: preview.map_or_default(|preview| build_snippets(lang, preview)),
                errors: FormErrors::empty(),
                layout,
                header,
            })
        })
        .await
}
