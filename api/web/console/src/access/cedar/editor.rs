//! `GET /access/policies?application=ID`: the editor for a client's schema, policies and test cases.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use woad_authorization::policy::{self, PolicySetFiles, PolicyVersionView};
use woad_authorization::report::ReportTable;
use woad_authorization::{find, role};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::access::Permission;
use woad_identity::text::to_single_line;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::form_fields::ACTION_FIELD;
use woad_ui::i18n::Lang;
use woad_ui::input::FormInput;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::{client_logo, client_summary, long_text, page, time_format, urls};

use super::{FILES, MAX_EDITABLE_BYTES, example, find_file, fits_editor, list};
use crate::clients;
use crate::panel::{self, cell_text, field_value, optional_input};

/// Browsers cut pasted text at this length. It exceeds what can be saved, so that cut policies never take effect.
const MAX_FIELD_LENGTH: usize = MAX_EDITABLE_BYTES + 10_000;
/// The number of affected users, and of roles, that the page lists.
const MAX_LISTED: usize = 25;

/// The effect that unsaved policies would have.
struct ChangePreview {
    summary: String,
    is_complete: bool,
    /// The name, gains and losses of the first affected users.
    rows: Vec<(String, String, String)>,
}

#[derive(Template)]
#[template(path = "cedar_editor.html")]
struct CedarEditorPage {
    layout: PageLayout,
    csrf: String,
    signed_in_user_id: String,
    client_id: String,
    name: String,
    logo_url: Option<String>,
    client_url: String,
    trial_url: String,
    can_manage: bool,
    /// The version that was originally edited, on which the form stays based.
    base_version: String,
    /// The files; empty if they are too large for the page.
    inputs: Vec<FormInput>,
    roles: Vec<String>,
    preview: Option<ChangePreview>,
    /// Each version, with the time at which it was saved.
    versions: Vec<(String, PolicyVersionView)>,
    stored: PolicySetFiles,
    errors: FormErrors,
}

/// Returns whether all files fit into the form.
fn is_editable(stored: &PolicySetFiles) -> bool {
    let edited = FILES.iter().filter_map(|(suffix, ..)| find_file(stored, suffix)).count();
    edited == stored.files.len() && fits_editor(stored.files.values())
}

fn build_preview(lang: Lang, table: &ReportTable) -> ChangePreview {
    let rows = table.rows.iter().take(MAX_LISTED).map(|row| {
        let cell = |column| to_single_line(&cell_text(table, row, column), 200);
        (cell("user_name"), cell("gains"), cell("loses"))
    });
    let summary = lang.format_count("app-policies-affected", table.rows.len());
    ChangePreview { summary, is_complete: table.complete, rows: rows.collect() }
}

/// Returns the submitted files, the stored ones or, for a client that never had any, the example.
fn select_texts(request: &AuthenticatedRequest, stored: &PolicySetFiles, roles: &[String]) -> [String; 3] {
    if field_value(request, ACTION_FIELD) == "save" {
        FILES.map(|(_, _, field, _)| field_value(request, field).to_owned())
    } else if stored.version == 0 {
        example::build_files(roles.first().map(String::as_str))
    } else {
        FILES.map(|(suffix, ..)| find_file(stored, suffix).map_or_default(|(_, text)| text.clone()))
    }
}

pub(super) async fn render(
    request: &AuthenticatedRequest,
    id: &str,
    changes: Option<ReportTable>,
    errors: FormErrors,
) -> Result<Response, PageError> {
    let lang = request.lang();
    let realm = request.realm();
    let caller = &request.caller;
    let template = panel::query(request, |view| {
        let stored = PolicySetFiles::read(view, realm, id, None, caller)?;
        let client = find::client(view, realm, id)?;
        let mut roles = Vec::new();
        for definition in role::list(view, realm, Some(id), caller)?.iter().take(MAX_LISTED) {
            roles.push(role::parse_name(&definition.role)?.name().to_owned());
        }
        let files = FILES.into_iter().zip(select_texts(request, &stored, &roles)).filter(|_| is_editable(&stored));
        let versions = policy::list_versions(view, realm, id, caller)?.into_iter();
        let layout = request.layout(view, MenuSection::Access)?;
        Ok(CedarEditorPage {
            csrf: layout.menu.as_ref().map_or_default(|menu| menu.csrf.clone()),
            layout: PageLayout { failed: !errors.is_empty(), ..layout },
            signed_in_user_id: request.user_id().to_string(),
            client_id: id.to_owned(),
            name: client_summary::display_name(&client).to_owned(),
            logo_url: client_logo::url(&client),
            client_url: clients::href(&client.key.1, ""),
            trial_url: urls::build("/access/policies/try", &[("application", id)]),
            can_manage: request.has_permission(view, Permission::Administer)?,
            base_version: request.form().get("version").map_or_else(|| stored.version.to_string(), str::to_owned),
            inputs: files
                .map(|((_, _, field, keys), text)| FormInput {
                    max_length: MAX_FIELD_LENGTH,
                    ..optional_input(lang, field, keys, text)
                })
                .collect(),
            roles,
            preview: changes.as_ref().map(|table| build_preview(lang, table)),
            versions: versions
                .map(|version| (time_format::format_date_time(lang, version.saved_ms).text, version))
                .collect(),
            stored,
            errors: errors.clone(),
        })
    });
    let message = match template.await? {
        Ok(mut template) => {
            long_text::fit_texts(lang, &mut template.inputs);
            return Ok(page::render_console(
                if errors.is_empty() { StatusCode::OK } else { StatusCode::BAD_REQUEST },
                &template,
            ));
        }
        Err(error) if error.code == "no-such-client" => lang.text("policy-explain-which"),
        Err(error) => panel::error_message(lang, &error),
    };
    list::render(request, FormErrors::single("application", message)).await
}

pub(in crate::access) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    match request.query_param("application") {
        "" => list::render(&request, FormErrors::empty()).await,
        id => render(&request, id, None, FormErrors::empty()).await,
    }
}
