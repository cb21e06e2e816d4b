//! `/applications/{id}`: who can sign in to a client, and a check for one user.

use askama::Template;
use axum::response::Response;
use raft_store_core::{AbortError, Read, StoredRecord, Tx, View};
use woad_http::page::PageCall;
use woad_http::{Services, WithPath};
use woad_identity::access::Permission;
use woad_identity::clients::client::{self, Client, ClientOperationError, ClientPatch, Clients};
use woad_identity::realms::realm;
use woad_identity::tokens::consent::ClientUserCount;
use woad_identity::{ClientId, TxResult, fail};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::client_summary::ClientSummary;
use woad_ui::error::PageError;
use woad_ui::field_change::FieldChange;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::i18n::Lang;
use woad_ui::input::{FormInput, InputChoice, InputKind};
use woad_ui::layout::PageLayout;
use woad_ui::picker::{PickerKind, split_values};
use woad_ui::scopes::CustomScopeDescriptions;
use woad_ui::time_format;

use super::tabs::{ClientHeader, ClientTab, TabPage};
use super::user_check::{self, AccessVerdict};
use super::{find_client, format_user_count, href, path_client_id};
use crate::path::IdPath;
use crate::picker;

/// The radio buttons that open or restrict the client.
const WHO: &str = "who";
const ALL: &str = "all";
const SELECTED: &str = "selected";
const GROUPS: &str = "lines-groups";
const ROLES: &str = "lines-roles";
const MFA: &str = "require_second_factor";

#[derive(Template)]
#[template(path = "client_access.html")]
struct AccessPage {
    layout: PageLayout,
    header: ClientHeader,
    fields: [FormInput; 4],
    /// Whether the client is restricted to no one.
    is_closed: bool,
    user_picker: FormInput,
    verdict: Option<AccessVerdict>,
    description: String,
    usage: Vec<String>,
    summary: ClientSummary,
    /// The other clients whose roles this client receives.
    role_audiences: String,
    errors: FormErrors,
}

impl TabPage for AccessPage {
    fn pickers(&mut self) -> Vec<&mut FormInput> {
        self.fields.iter_mut().chain([&mut self.user_picker]).collect()
    }
}

/// Builds the form's fields with the stored values.
fn build_fields(lang: Lang, read: &dyn Read, client: &StoredRecord<Clients>) -> Result<[FormInput; 4], AbortError> {
    let ((realm, id), row) = (&client.key, &client.row);
    let choices = [
        (ALL, "client-gate-all", "client-gate-all-hint"),
        (SELECTED, "client-gate-selected", "client-gate-selected-hint"),
    ]
    .map(|(value, label, hint)| InputChoice { hint: lang.text(hint), ..InputChoice::new(value, lang.text(label)) });
    let stored = |field, label, value: &str| FormInput::from_stored(field, lang.text(label), value);
    let groups = client::access_group_names(read, realm, row)?;
    let roles: Vec<String> = row.access_roles.iter().map(|name| format!("{id}/{name}")).collect();
    Ok([
        FormInput {
            kind: InputKind::Radio(choices.into()),
            ..stored(WHO, "client-gate-admit", if row.restrict_access { SELECTED } else { ALL })
        },
        stored(GROUPS, "client-gate-groups", &groups.join("\n")).into_picker(PickerKind::Group),
        stored(ROLES, "client-gate-roles", &roles.join("\n")).into_role_picker(id.as_str()),
        FormInput {
            kind: InputKind::Checkbox,
            hint: lang.text("clients-factor-hint"),
            ..stored(MFA, "clients-factor", if row.require_second_factor { "true" } else { "" })
        },
    ])
}

fn describe_usage(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    client: &StoredRecord<Clients>,
    has_users: bool,
) -> Result<Vec<String>, AbortError> {
    let (lang, id, row) = (request.lang(), &client.key.1, &client.row);
    let reader = request.authorize_read(view, Permission::ReadClients)?;
    let with_day = |key, ms| (ms != 0).then(|| lang.with(key, "day", time_format::format_date(lang, ms).text));
    let users = reader.count_client_users(id)?;
    // "Nobody uses it" already implies that no use is recorded.
    let says_nobody = has_users && matches!(users, ClientUserCount::Exact(0));
    let never_used = (!says_nobody).then(|| lang.text("client-page-page-never"));
    let expires_ms = reader.registration(id)?.map_or(0, |registration| registration.expires_at_ms);
    let is_kept = client::registration::has_administrator_decision(view, request.realm(), id)?;
    let sentences = [
        with_day("client-page-page-used", row.last_used_ms).or(never_used),
        has_users.then(|| format_user_count(lang, users)),
        row.approved_for_everybody.then(|| lang.text("client-page-page-approved")),
        row.dynamically_registered.then(|| lang.text("client-page-page-registered")),
        with_day("client-page-page-ends", expires_ms).filter(|_| !is_kept),
    ];
    Ok(sentences.into_iter().flatten().filter(|sentence| !sentence.is_empty()).collect())
}

async fn render(request: &AuthenticatedRequest, id: &ClientId, errors: &FormErrors) -> Result<Response, PageError> {
    let lang = request.lang();
    ClientTab::Access
        .render(request, id, errors, |view, client, layout, header| {
            let row = &client.row;
            let fields = build_fields(lang, view, client)?;
            let [_, groups, roles, _] = &fields;
            let is_closed = row.restrict_access && groups.value.is_empty() && roles.value.is_empty();
            let refill = |stored: FormInput| {
                let change = FieldChange::from_form(request.form(), &stored.id, &stored.value);
                match change {
                    FieldChange::Unchanged => stored,
                    // A user who saves again has been told of the conflict.
                    FieldChange::Conflict(value) if errors.has(&stored.id) => {
                        FormInput { original_value: Some(value), ..stored.with_submitted(request.form()) }
                    }
                    _ => stored.with_submitted(request.form()),
                }
            };
            let user = user_check::find_chosen_user(request, view)?;
            let descriptions = CustomScopeDescriptions::load(view, request.realm())?;
            Ok(AccessPage {
                fields: fields.map(refill),
                is_closed,
                user_picker: user_check::build_picker(request, "client-gate-check-user"),
                verdict: user.map(|user| user_check::check_access(request, view, client, &user)).transpose()?,
                description: row.client_description.clone(),
                usage: describe_usage(request, view, client, !header.kind.is_service())?,
                summary: ClientSummary::new(lang, &descriptions, &request.page.call.realm.row, client, &row.scopes()?)?,
                role_audiences: if row.has_all_role_audiences() {
                    lang.text("consent-any-application")
                } else {
                    let name =
                        |id: &String| Ok(picker::find_client_name(request, view, id)?.unwrap_or_else(|| id.clone()));
                    row.role_audiences.iter().map(name).collect::<Result<Vec<_>, AbortError>>()?.join(", ")
                },
                errors: errors.clone(),
                layout,
                header,
            })
        })
        .await
}

pub(super) async fn show(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let id = path_client_id(&request, &path)?;
    render(&request, &id, &FormErrors::empty()).await
}

/// Returns the changes that the user made in the form.
fn parse_patch(
    request: &AuthenticatedRequest,
    fields: [FormInput; 4],
    client: &Client,
) -> Result<ClientPatch, FormErrors> {
    let lang = request.lang();
    let mut errors = FormErrors::empty();
    let mut adds_entry = false;
    let [who, groups, roles, mfa] = fields.map(|stored| {
        let change = FieldChange::from_form(request.form(), &stored.id, &stored.value);
        match &change {
            FieldChange::Conflict(_) => errors.push(stored.id, lang.text("client-gate-conflict")),
            FieldChange::Updated(new) if stored.picker_state().is_some() => {
                adds_entry |= split_values(new).any(|entry| !split_values(&stored.value).any(|old| old == entry));
            }
            _ => {}
        }
        change.new_value()
    });
    let restrict_access = who.map(|who| who != ALL);
    if adds_entry && !restrict_access.unwrap_or(client.restrict_access) {
        errors.push(WHO, lang.text("client-gate-ambiguous"));
    }
    if !errors.is_empty() {
        return Err(errors);
    }
    let to_list = |text: Option<String>| match restrict_access {
        Some(false) => Some(Vec::new()),
        _ => text.map(|text| split_values(&text).map(str::to_owned).collect()),
    };
    Ok(ClientPatch {
        restrict_access,
        access_groups: to_list(groups),
        access_roles: to_list(roles),
        require_second_factor: mfa.map(|value| !value.is_empty()),
        ..ClientPatch::default()
    })
}

fn save(request: &AuthenticatedRequest, tx: &mut Tx<'_>, id: &ClientId) -> TxResult<(), FormErrors> {
    let lang = request.lang();
    let (Some(realm), Some(stored)) = (realm::get(tx, request.realm())?, find_client(request, tx, id)?) else {
        // The page then reports the missing client.
        return fail(FormErrors::empty());
    };
    let patch = match parse_patch(request, build_fields(lang, tx, &stored)?, &stored.row) {
        Ok(patch) => patch,
        Err(errors) => return fail(errors),
    };
    let unknown_group = client::find_unknown_access_group(tx, &realm.key, &patch)?;
    let unknown_role = client::find_unknown_access_role(tx, &realm.key, id, &patch)?;
    let to_errors = |error: ClientOperationError<client::InvalidClientError>| match (unknown_group, unknown_role) {
        (Some(name), _) => FormErrors::single(GROUPS, lang.with("client-gate-no-group", "name", name)),
        (_, Some(name)) => FormErrors::single(ROLES, lang.with("client-gate-no-role", "name", name)),
        _ => FormErrors::single(WHO, lang.with("client-form-wrong", "what", error.to_string())),
    };
    Ok(client::update(tx, &realm, id, &patch, &request.caller)?.map(|result| result.map(drop).map_err(to_errors)))
}

pub(super) async fn submit(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let id = path_client_id(&request, &path)?;
    if request.is_redisplay() {
        return render(&request, &id, &FormErrors::empty()).await;
    }
    if let Err(errors) = request.transact(|tx| save(&request, tx, &id)).await? {
        return render(&request, &id, &errors).await;
    }
    request.redirect_with_outcome(&href(&id, ""), FlashMessage::success(request.lang().text("clients-saved"))).await
}
