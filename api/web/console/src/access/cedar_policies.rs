//! `/access/policies`: lists the clients that have Cedar policies. With the `application` parameter, shows the policies
//! of one client.

use axum::response::Response;
use woad_authorization::policy::{self, PolicyChange, PolicySetFiles, PolicyVersionView};
use woad_authorization::report::{PolicySimulation, ReportTable};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_http::run_blocking;
use woad_identity::DomainError;
use woad_identity::access::Permission;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::menu::MenuSection;
use woad_ui::{time_format, urls};

use super::tabs::{AccessTab, tabs};
use crate::panel::{
    self, ActionButton, Panel, PanelForm, PanelPart, TableCell, build_table, checkbox_input, field_value,
    optional_input, required_input,
};

const PATH: &str = "/access/policies";
/// The files that the form edits: suffix, default file name, form field, and the message keys of label and hint.
const FILES: [(&str, &str, &str, [&str; 2]); 3] = [
    (".cedarschema", "schema.cedarschema", "lines-schema", ["app-policies-schema", "app-policies-schema-hint"]),
    (".cedar", "policies.cedar", "lines-policies", ["app-policies-title", "app-policies-hint"]),
    (".json", "tests.json", "lines-tests", ["app-policies-tests", "app-policies-tests-hint"]),
];
/// The maximum total size in bytes of files that a page shows and that still fit into a form once encoded.
const MAX_EDITABLE_BYTES: usize = 20_000;

fn href(client_id: &str) -> String {
    urls::build(PATH, &[("application", client_id)])
}

/// Returns the file whose name has the given suffix.
fn find_file<'a>(stored: &'a PolicySetFiles, suffix: &str) -> Option<(&'a String, &'a String)> {
    stored.files.iter().find(|(name, _)| name.ends_with(suffix))
}

/// Returns whether all files fit into the form.
fn is_editable(stored: &PolicySetFiles) -> bool {
    let edited = FILES.iter().filter_map(|(suffix, ..)| find_file(stored, suffix)).count();
    edited == stored.files.len() && stored.files.values().map(String::len).sum::<usize>() <= MAX_EDITABLE_BYTES
}

async fn render_list(request: &AuthenticatedRequest, errors: FormErrors) -> Result<Response, PageError> {
    let lang = request.lang();
    let mut parts =
        match panel::query(request, |view| policy::list_applications(view, request.realm(), &request.caller)).await? {
            Ok(policy_sets) => {
                let rows = policy_sets.iter().map(|(id, version)| {
                    vec![TableCell::link(id.as_str(), href(id.as_str())), version.to_string().into()]
                });
                build_table(lang, &["column-client-id", "app-policies-version"], rows)
            }
            Err(error) => vec![PanelPart::Warning(panel::error_message(lang, &error))],
        };
    parts.push(PanelPart::Form(PanelForm::get(
        lang,
        vec![required_input(lang, "application", ["panel-application", ""], request.query_param("application"))],
        "panel-show",
    )));
    let title = lang.text("app-policies-title");
    let notes = vec![lang.text("app-policies-intro")];
    Panel {
        title,
        tabs: tabs(lang, AccessTab::CedarPolicies),
        notes,
        action: PATH.to_owned(),
        parts,
        errors,
        ..Panel::default()
    }
    .render(request, MenuSection::Access)
    .await
}

async fn render(
    request: &AuthenticatedRequest,
    id: &str,
    trial_result: Option<ReportTable>,
    errors: FormErrors,
) -> Result<Response, PageError> {
    let lang = request.lang();
    let realm = request.realm();
    let caller = &request.caller;
    let query_result = panel::query(request, |view| {
        Ok((PolicySetFiles::read(view, realm, id, None, caller)?, policy::list_versions(view, realm, id, caller)?))
    });
    let (stored, versions) = match query_result.await? {
        Ok(query_result) => query_result,
        Err(error) => {
            return render_list(request, FormErrors::single("application", panel::error_message(lang, &error))).await;
        }
    };
    let can_manage = request.read(|view| request.has_permission(view, Permission::Administer)).await?;
    let mut parts = Vec::new();
    if let Some(trial_result) = trial_result {
        parts.extend([PanelPart::Heading(lang.text("app-policies-tried"))].into_iter().chain(panel::render_table(
            lang,
            &trial_result,
            &[],
            None,
        )));
    }
    // After a dry run, the form stays based on the version that was originally edited.
    let base = request.form().get("version").map_or_else(|| stored.version.to_string(), str::to_owned);
    if can_manage && is_editable(&stored) {
        let texts = FILES.map(|(suffix, _, field, keys)| {
            optional_input(lang, field, keys, find_file(&stored, suffix).map_or("", |(_, text)| text))
        });
        let form_inputs =
            texts.into_iter().chain([checkbox_input(lang, "dry-run", ["app-policies-dry-run", ""])]).collect();
        parts.push(PanelPart::Form(
            PanelForm::post(request, "save", form_inputs, "panel-save")
                .with_hidden("name", id)
                .with_hidden("version", base),
        ));
    } else if is_editable(&stored) {
        parts.extend(
            stored
                .files
                .iter()
                .flat_map(|(name, text)| [PanelPart::Heading(name.clone()), PanelPart::Code(text.clone())]),
        );
    } else {
        parts.push(PanelPart::Text(lang.text("app-policies-large")));
    }
    let build_row = |version: &PolicyVersionView| {
        let number = version.version.to_string();
        let now = stored.version.to_string();
        let rollback_button = ActionButton::new(lang.text("app-policies-back"), "rollback", id)
            .with_target(&number, &[("to", &number), ("version", &now)]);
        let buttons = TableCell::buttons(
            (can_manage && version.version != stored.version).then_some(rollback_button).into_iter().collect(),
        );
        vec![
            number.into(),
            time_format::format_date_time(lang, version.saved_ms).text.into(),
            version.policies.to_string().into(),
            version.test_count.to_string().into(),
            buttons,
        ]
    };
    let headers = ["app-policies-version", "column-created", "app-policies-title", "app-policies-tests", "column-step"];
    parts.extend([PanelPart::Heading(lang.text("app-policies-versions"))].into_iter().chain(build_table(
        lang,
        &headers,
        versions.iter().map(build_row),
    )));
    let back_link = Some((PATH, lang.text("app-policies-title")));
    Panel { title: id.to_owned(), back_link, action: PATH.to_owned(), parts, errors, ..Panel::default() }
        .render(request, MenuSection::Access)
        .await
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    match request.query_param("application") {
        "" => render_list(&request, FormErrors::empty()).await,
        id => render(&request, id, None, FormErrors::empty()).await,
    }
}

/// Saves the submitted policies, or runs them as a dry run.
async fn apply(
    request: &AuthenticatedRequest,
    id: &str,
) -> Result<Result<Option<ReportTable>, DomainError>, PageError> {
    let realm = request.realm();
    let caller = &request.caller;
    let number_field = |name| field_value(request, name).parse().ok();
    let loaded = panel::query(request, |view| {
        request.authorize_read(view, Permission::Administer)?;
        let mut change = PolicyChange {
            if_version: number_field("version").or(Some(0)),
            from_version: number_field("to"),
            ..PolicyChange::default()
        };
        let before = PolicySetFiles::read_for_change(view, realm, id, &change, caller)?;
        for (suffix, default_name, field, _) in FILES.iter().filter(|_| change.from_version.is_none()) {
            let name = find_file(&before[0], suffix).map_or(*default_name, |(name, _)| name);
            change.files.insert(name.to_owned(), panel::optional_value(request, field).map(|text| text + "\n"));
        }
        Ok((change, before))
    });
    let checked = match loaded.await?.and_then(|(change, before)| Ok(run_blocking(|| change.validate(before))?)) {
        Ok(checked) => checked,
        Err(error) => return Ok(Err(error)),
    };
    if !request.form().has("dry-run") {
        return Ok(panel::transact(request, |tx| policy::save(tx, realm, id, &checked, caller)).await?.map(|_| None));
    }
    if let Err(error) = panel::query(request, |view| checked.validate_entities(view, realm, id)).await? {
        return Ok(Err(error));
    }
    match run_blocking(|| PolicySimulation::new(checked, &[])) {
        Ok(trial) => Ok(panel::complete_report(request, trial.start(realm, id, None, caller)).await?.map(Some)),
        Err(error) => Ok(Err(error.into())),
    }
}

pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let lang = request.lang();
    let id = field_value(&request, "name");
    let action = panel::submitted_action(&request);
    if !matches!(action, "save" | "rollback") {
        return render(&request, id, None, FormErrors::empty()).await;
    }
    match apply(&request, id).await? {
        Ok(None) => request.redirect_with_outcome(&href(id), FlashMessage::success(lang.text("panel-saved"))).await,
        Ok(trial_result) => render(&request, id, trial_result, FormErrors::empty()).await,
        Err(error) if action == "rollback" => {
            request.redirect_with_outcome(&href(id), panel::to_outcome(lang, Err(error))).await
        }
        Err(error) => {
            // An error message starts with the name of the file that caused it.
            let text = error.to_string();
            let matching_file =
                FILES.iter().find(|(suffix, ..)| text.split(':').next().is_some_and(|name| name.ends_with(suffix)));
            let field = matching_file.map_or("lines-policies", |(_, _, field, _)| field);
            render(&request, id, None, FormErrors::single(field, panel::error_message(lang, &error))).await
        }
    }
}
