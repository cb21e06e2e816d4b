//! A list of application roles, with the assignments that await approval and the form for a new role. It shows either
//! all roles or those of one client.

use axum::response::Response;
use raft_store_core::View;
use woad_authorization::role::{self, RoleProposalView, RoleSettings};
use woad_authorization::{AuthorizationResult, resolve_holder};
use woad_identity::ClientId;
use woad_identity::access::{Permission, can_approve};
use woad_identity::listing::RealmLists;
use woad_identity::text::to_single_line;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::input::FormInput;
use woad_ui::pagination::{PageSelector, Pagination};
use woad_ui::picker::PickerKind;
use woad_ui::{time_format, urls};

use super::role_assignment;
use super::role_definition::{INCLUDES, build_inputs, parse_fields};
use super::role_holders::{HolderRow, list_holders};
use crate::panel::{self, PanelForm, field_value, optional_input, required_input};
use crate::{clients, picker};

const APPLICATION: &str = "application";
const PAGE: PageSelector = PageSelector { parameter: "from", size: 25 };
const MAX_HOLDERS: usize = 3;
const MAX_PROPOSALS: usize = 20;
const MAX_SUMMARY_CHARS: usize = 120;

/// Returns the URL of a role's page.
pub(super) fn role_href(role: &str) -> String {
    urls::build("/access/role", &[("name", role)])
}

/// Returns the URL of a client's roles, or of all roles.
pub(super) fn list_href(client: Option<&ClientId>) -> String {
    client.map_or_else(|| "/access/roles".to_owned(), |id| clients::href(id, "/roles"))
}

pub(crate) struct RoleRow {
    pub(crate) label: String,
    pub(crate) href: String,
    pub(crate) description: String,
    pub(crate) includes: String,
    pub(crate) needs_approval: bool,
    pub(crate) holders: Vec<HolderRow>,
    pub(crate) has_more_holders: bool,
}

pub(crate) struct ProposalRow {
    pub(crate) label: String,
    /// The time at which the assignment would end.
    pub(crate) ends: Option<String>,
    /// Whether the caller may approve it, which its proposer and its recipient may not.
    pub(crate) can_approve: bool,
    pub(crate) proposal: RoleProposalView,
}

/// The values for `templates/role_list.html`.
pub(crate) struct RoleList {
    /// The URL to which the forms are submitted.
    pub(crate) action: String,
    /// The same URL with the position of the page, whose roles the form for an assignment offers.
    pub(crate) assign_action: String,
    pub(crate) signed_in_user_id: String,
    pub(crate) roles: Vec<RoleRow>,
    pub(crate) paging: Pagination,
    pub(crate) proposals: Vec<ProposalRow>,
    pub(crate) proposal_count: usize,
    /// The reason why the roles cannot be listed.
    pub(crate) warning: Option<String>,
    /// The fields for a new role; empty if the caller may change nothing.
    pub(crate) fields: Vec<FormInput>,
    /// The fields for an assignment; empty unless the list shows roles of one client that the caller may assign.
    pub(crate) holder_fields: Vec<FormInput>,
    pub(crate) errors: FormErrors,
}

/// Returns a role's name, with its application's name unless that is `context`.
pub(super) fn label_within(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    role: &str,
    context: &str,
) -> AuthorizationResult<String> {
    let role = role::parse_name(role)?;
    Ok(if role.application() == context { role.name().to_owned() } else { picker::role_label(request, view, &role)? })
}

fn load_roles(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    application: &str,
    lists: &RealmLists,
) -> AuthorizationResult<(Vec<RoleRow>, usize)> {
    let call = &request.page.call;
    let (roles, total) = if application.is_empty() {
        let (names, total) = PAGE.load(call, |range| lists.list_roles(range), |(_, total)| *total);
        (role::list_named(view, request.realm(), &names, &request.caller)?, total)
    } else {
        let all = role::list(view, request.realm(), Some(application), &request.caller)?;
        let range = PAGE.range(call, all.len());
        (all.iter().take(range.end).skip(range.start).cloned().collect(), all.len())
    };
    let mut rows = Vec::new();
    for definition in &roles {
        let name = role::parse_name(&definition.role)?;
        let includes =
            definition.fields.includes.iter().map(|other| label_within(request, view, other, name.application()));
        let (mut holders, next) = list_holders(request, view, &definition.role, "", 1)?;
        let has_more_holders = next.is_some() || holders.len() > MAX_HOLDERS;
        holders.sort_by_key(|holder| holder.user_name.is_some());
        holders.truncate(MAX_HOLDERS);
        rows.push(RoleRow {
            label: label_within(request, view, &definition.role, application)?,
            href: role_href(&definition.role),
            description: to_single_line(&definition.fields.description, MAX_SUMMARY_CHARS),
            includes: to_single_line(&includes.collect::<Result<Vec<_>, _>>()?.join(", "), MAX_SUMMARY_CHARS),
            needs_approval: definition.fields.needs_approval,
            holders,
            has_more_holders,
        });
    }
    Ok((rows, total))
}

fn load_proposals(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    application: &str,
) -> AuthorizationResult<(Vec<ProposalRow>, usize)> {
    let mut proposals = role::list_proposals(view, request.realm(), &request.caller)?;
    proposals.retain(|proposal| {
        application.is_empty() || role::parse_name(&proposal.role).is_ok_and(|role| role.application() == application)
    });
    proposals.sort_by_key(|proposal| proposal.expires_ms);
    let count = proposals.len();
    let mut rows = Vec::new();
    for proposal in proposals.into_iter().take(MAX_PROPOSALS) {
        let ends = proposal.assignment_expires_ms.map(|ms| time_format::format_date_time(request.lang(), ms).text);
        let own_proposer = (proposal.proposed_by == request.session.user().row.user_name).then(|| request.user_id());
        let holder = resolve_holder(view, request.realm(), Some(&proposal.user), None, &request.caller)?;
        let can_approve = can_approve(view, request.realm(), &request.caller, own_proposer, holder)?;
        rows.push(ProposalRow {
            label: label_within(request, view, &proposal.role, application)?,
            ends,
            can_approve,
            proposal,
        });
    }
    Ok((rows, count))
}

impl RoleList {
    /// Loads the roles of a client. Without one, the query string may name it.
    pub(crate) async fn load(
        request: &AuthenticatedRequest,
        client: Option<&ClientId>,
        errors: FormErrors,
    ) -> Result<Self, PageError> {
        let lang = request.lang();
        let application = client.map_or_else(|| request.query_param(APPLICATION), ClientId::as_str);
        let lists = request.read_listings(Permission::ReadRealm, |_, lists| Ok(lists.clone())).await?;
        let found = panel::query(request, |view| {
            Ok((load_roles(request, view, application, &lists)?, load_proposals(request, view, application)?))
        });
        let found = found.await?;
        let warning = found.as_ref().err().map(|error| panel::error_message(lang, error));
        let ((roles, total), (proposals, proposal_count)) = found.unwrap_or_default();
        let mut fields = Vec::new();
        if request.read(|view| request.has_permission(view, Permission::Administer)).await? {
            let owner =
                optional_input(lang, APPLICATION, ["client-tab-label", "app-roles-application-hint"], application);
            fields.extend(client.is_none().then(|| owner.into_picker(PickerKind::Application)));
            fields.push(required_input(lang, "name", ["client-form-name", "app-roles-name-hint"], ""));
            fields.extend(build_inputs(lang, client.map_or("", ClientId::as_str), &RoleSettings::default()));
            fields = PanelForm::post(request, "new", fields, "app-roles-new").inputs;
            picker::populate(request, &mut fields).await?;
        }
        let mut holder_fields = Vec::new();
        if client.is_some() && !fields.is_empty() && !roles.is_empty() {
            let inputs = role_assignment::build_holder_inputs(lang);
            holder_fields = PanelForm::post(request, "grant", inputs, "app-roles-give").inputs;
            picker::populate(request, &mut holder_fields).await?;
        }
        Ok(Self {
            action: list_href(client),
            assign_action: urls::build(&list_href(client), &[(PAGE.parameter, request.query_param(PAGE.parameter))]),
            signed_in_user_id: request.user_id().to_string(),
            roles,
            paging: Pagination::new(lang, &request.page.call, PAGE, total),
            proposals,
            proposal_count,
            warning,
            fields,
            holder_fields,
            errors,
        })
    }
}

async fn create(request: &AuthenticatedRequest, application: &str) -> Result<Result<Response, FormErrors>, PageError> {
    let (lang, realm, caller) = (request.lang(), request.realm(), &request.caller);
    let prefix = if application.is_empty() { String::new() } else { format!("{application}/") };
    let entered = field_value(request, "name");
    let entered = entered.strip_prefix(&prefix).unwrap_or(entered);
    if !application.is_empty() && ClientId::parse(application).is_err() {
        return Ok(Err(FormErrors::single(APPLICATION, lang.text("denied-no-client"))));
    }
    if !application.is_empty() && entered.contains('/') {
        return Ok(Err(FormErrors::single("name", lang.text("app-roles-name-hint"))));
    }
    let name = prefix + entered;
    let created = panel::transact(request, |tx| {
        let role_name = role::parse_name(&name)?;
        let is_new = !role::is_assigned(tx, realm, &role_name, None, caller)?;
        is_new.then(|| role::define(tx, realm, &role_name, &parse_fields(request), caller)).transpose()
    });
    Ok(match created.await? {
        Ok(Some(())) => Ok(request
            .redirect_with_outcome(&role_href(&name), FlashMessage::success(lang.text("clients-saved")))
            .await?),
        Ok(None) => Err(FormErrors::single("name", lang.text("panel-exists"))),
        Err(error) => {
            let field = match error.code {
                "no-such-client" if request.form().has(APPLICATION) => APPLICATION,
                "no-such-role" => INCLUDES,
                _ => "name",
            };
            Err(FormErrors::single(field, panel::error_message(lang, &error)))
        }
    })
}

/// Assigns the role whose button submitted the form.
async fn assign(
    request: &AuthenticatedRequest,
    client: Option<&ClientId>,
) -> Result<Result<Response, FormErrors>, PageError> {
    // The Enter key names no role, so it only searches.
    let (Some(id), Some(name)) = (client, request.form().get("role")) else { return Ok(Err(FormErrors::empty())) };
    match role_assignment::grant(request, &format!("{id}/{name}")).await? {
        Ok(outcome) => request.redirect_with_outcome(&list_href(client), outcome).await.map(Ok),
        Err(errors) => Ok(Err(errors)),
    }
}

/// Applies one of the list's forms. Returns a redirect, or the errors with which to show the list again.
pub(crate) async fn apply_form(
    request: &AuthenticatedRequest,
    client: Option<&ClientId>,
) -> Result<Result<Response, FormErrors>, PageError> {
    let approves = match panel::submitted_action(request) {
        "new" => {
            return create(request, client.map_or_else(|| field_value(request, APPLICATION), ClientId::as_str)).await;
        }
        "grant" => return assign(request, client).await,
        "approve" => true,
        "turn-down" => false,
        _ => return Ok(Err(FormErrors::empty())),
    };
    let (realm, caller) = (request.realm(), &request.caller);
    let result = panel::transact(request, |tx| {
        let role_name = role::parse_name(field_value(request, "name"))?;
        let grantee = resolve_holder(tx, realm, Some(field_value(request, "user")), None, caller)?;
        // Approve only the proposal that the approver was shown.
        let proposal_expiry = Some(field_value(request, "seen").parse().unwrap_or_default());
        if approves {
            role::approve(tx, realm, &role_name, grantee, proposal_expiry, caller)
        } else {
            role::reject(tx, realm, &role_name, grantee, caller)
        }
    });
    request.redirect_with_outcome(&list_href(client), panel::to_outcome(request.lang(), result.await?)).await.map(Ok)
}
