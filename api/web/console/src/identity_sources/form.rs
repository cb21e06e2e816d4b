//! The form that creating and editing an identity source share. It tests the settings and then saves them.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use woad_connectors::connection_check::{self, ConnectionTestError};
use woad_http::Form;
use woad_identity::SourceId;
use woad_identity::access::Permission;
use woad_identity::tokens::discovery;
use woad_identity_sources::source_setting::{self, PRESETS, SETTINGS, SourceKind, SourceSetting};
use woad_identity_sources::{SourceChange, SourceChangeError, SourceView, sync_runs};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::input::{FormInput, InputKind};
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::{long_text, page};

use super::enable::with_enabled;
use super::fields::{self, InitialSettings};
use super::{LIST_PATH, href, request_context};
use crate::picker;

pub(super) const ID: &str = "id";
pub(super) const PRESET: &str = "preset";
pub(super) const REVISION: &str = "revision";
/// The button that saves without a test. As a checkbox, it could exceed a form's limit of parameters.
const UNTESTED: &str = "untested";

#[derive(Template)]
#[template(path = "identity_source_form.html")]
struct SourceFormPage {
    layout: PageLayout,
    csrf: String,
    signed_in_user_id: String,
    form: SourceFormView,
    inputs: Vec<FormInput>,
    collapsed_sections: Vec<(String, Vec<FormInput>)>,
    /// Whether the form is shown again, for example by a picker's button. Its sections are then expanded.
    is_redisplay: bool,
    form_errors: SourceFormErrors,
}

/// The content of the form for a new or existing identity source.
pub(super) struct SourceFormView {
    title: String,
    action: String,
    back_url: String,
    hidden_field: (&'static str, String),
    /// The redirect URI to register with the provider.
    redirect_uri: Option<String>,
    pub(super) initial: InitialSettings,
    /// The settings that are shown expanded. They are required unless optional by nature.
    primary_settings: Vec<&'static SourceSetting>,
    is_new: bool,
}

#[derive(Default)]
pub(super) struct SourceFormErrors {
    /// The reason nothing was saved, and the technical detail.
    pub(super) error: Option<(String, String)>,
    pub(super) errors: FormErrors,
}

impl SourceFormView {
    pub(super) fn from_preset(request: &AuthenticatedRequest, name: &str) -> Option<Self> {
        let preset = PRESETS.iter().find(|preset| preset.id == name)?;
        let mut values: std::collections::BTreeMap<_, _> =
            preset.values.iter().map(|(setting, value)| (setting.name, (*value).to_owned())).collect();
        values.extend(preset.display_name().map(|name| (source_setting::NAME.name, name.to_owned())));
        let issuer = &request.page.call.realm.row.issuer;
        Some(Self {
            title: request.lang().with("source-connect-one", "name", preset.title),
            action: format!("{LIST_PATH}/new"),
            back_url: LIST_PATH.to_owned(),
            hidden_field: (PRESET, preset.id.to_owned()),
            redirect_uri: preset.kind.is_oauth().then(|| discovery::endpoint_url(issuer, "/login/with/ID/back")),
            initial: InitialSettings { kind: preset.kind, values, secrets: Vec::new() },
            primary_settings: [source_setting::NAME].iter().chain(preset.prompts).copied().collect(),
            is_new: true,
        })
    }

    pub(super) fn from_source(request: &AuthenticatedRequest, source: SourceView) -> Self {
        let kind = SourceKind::ALL.into_iter().find(|kind| kind.name() == source.kind).unwrap_or(SourceKind::Scim);
        let preset_settings =
            PRESETS.iter().rfind(|preset| preset.kind == kind).map_or(&[][..], |preset| preset.prompts);
        // A rejected form keeps the revision on which it was based.
        let revision = request.form().get(REVISION).map_or_else(|| source.revision.to_string(), str::to_owned);
        Self {
            title: request.lang().with("source-change-one", "name", source.name.as_str()),
            action: format!("{}/change", href(&source.id)),
            back_url: href(&source.id),
            hidden_field: (REVISION, revision),
            redirect_uri: None,
            initial: InitialSettings { kind, values: source.settings, secrets: source.secrets },
            primary_settings: [source_setting::NAME, source_setting::ENABLED]
                .iter()
                .chain(preset_settings)
                .copied()
                .collect(),
            is_new: false,
        }
    }

    /// Returns whether the source is saved disabled, with a dry run. A directory would otherwise create all of its accounts
    /// before the administrator has seen any of them.
    fn starts_paused(&self) -> bool {
        self.is_new && self.initial.kind == SourceKind::Ldap
    }

    pub(super) async fn render(
        self,
        request: &AuthenticatedRequest,
        form_errors: SourceFormErrors,
    ) -> Result<Response, PageError> {
        let layout = request.read(|view| {
            request
                .authorize_read(view, Permission::Administer)
                .and_then(|_| request.layout(view, MenuSection::IdentitySources))
        });
        let layout = layout.await?;
        let lang = request.lang();
        let empty = Form::default();
        let form = if request.form().has("by") { request.form() } else { &empty };
        let id = FormInput {
            hint: lang.text("source-id-hint"),
            max_length: 32,
            kind: InputKind::SingleLine("url"),
            ..FormInput::single_line(ID, lang.text("source-id"), "off")
        };
        let optional = [
            source_setting::NAME,
            source_setting::BIND_DN,
            source_setting::BIND_PASSWORD,
            source_setting::CERTIFICATE,
            source_setting::SECRET_ENDS,
            source_setting::ENDPOINT_USER,
            source_setting::ENDPOINT_PASSWORD,
        ];
        let primary_input = |setting: &&SourceSetting| {
            let is_alternative = self.primary_settings.contains(&source_setting::METADATA);
            let required = !optional.contains(setting)
                && !is_alternative
                && (self.is_new || setting.value_type != source_setting::SettingType::Secret);
            let is_conditional = [source_setting::METADATA, source_setting::METADATA_URLS]
                .iter()
                .any(|other| other.name == setting.name);
            FormInput { required, is_conditional, ..self.initial.input(lang, setting, form) }
        };
        let mut inputs: Vec<FormInput> = self
            .is_new
            .then(|| id.with_submitted(form))
            .into_iter()
            .chain(self.primary_settings.iter().map(primary_input))
            .collect();
        let build_section = |key: &str| {
            let folded = self
                .initial
                .settings()
                .filter(|setting| !(self.starts_paused() && *setting == source_setting::ENABLED))
                .filter(|setting| fields::section_key(setting) == key && !self.primary_settings.contains(setting));
            (lang.text(key), folded.map(|setting| self.initial.input(lang, setting, form)).collect::<Vec<_>>())
        };
        let mut collapsed_sections =
            Vec::from(["source-advanced", "source-its-users", "source-its-groups"].map(build_section));
        collapsed_sections.retain(|(_, inputs)| !inputs.is_empty());
        picker::populate(request, &mut inputs).await?;
        for (_, inputs) in &mut collapsed_sections {
            picker::populate(request, inputs).await?;
        }
        long_text::fit_texts(lang, collapsed_sections.iter_mut().flat_map(|(_, inputs)| inputs).chain(&mut inputs));
        let failed = form_errors.error.is_some() || !form_errors.errors.is_empty();
        let template = SourceFormPage {
            csrf: layout.menu.as_ref().map_or_default(|menu| menu.csrf.clone()),
            signed_in_user_id: request.user_id().to_string(),
            layout: PageLayout { failed, ..layout },
            inputs,
            collapsed_sections,
            is_redisplay: request.is_redisplay(),
            form: self,
            form_errors,
        };
        Ok(page::render_console(if failed { StatusCode::BAD_REQUEST } else { StatusCode::OK }, &template))
    }

    pub(super) async fn save(
        self,
        request: &AuthenticatedRequest,
        id: &SourceId,
        change: &SourceChange,
    ) -> Result<Response, PageError> {
        let lang = request.lang();
        let realm = request.realm();
        let starts_paused = self.starts_paused();
        // Only an enabled source is contacted by the test.
        let [tested, saved] = [true, false]
            .map(|enabled| if starts_paused { with_enabled(change.clone(), enabled) } else { change.clone() });
        let mut result = Ok(());
        if !request.form().has(UNTESTED) {
            result = connection_check::run_before_saving(&request_context(request), realm, id, &tested)
                .await
                .map_err(|error| request.page.store_error(error))?;
        }
        if result.is_ok() {
            result = request
                .transact(|tx| {
                    let decision = woad_identity_sources::save(tx, realm, id, &saved, &request.caller)?;
                    if starts_paused && tx.has_written() {
                        // Cannot fail: every directory allows a dry run.
                        let _ = sync_runs::request_sync(tx, realm, id, true, 0, &request.caller)?;
                    }
                    Ok(decision)
                })
                .await?
                .map_err(ConnectionTestError::from);
        }
        let general_error =
            |key, detail| SourceFormErrors { error: Some((lang.text(key), detail)), errors: FormErrors::empty() };
        let field_error =
            |field: String, message| SourceFormErrors { error: None, errors: FormErrors::single(field, message) };
        let form_errors = match result {
            Ok(()) => {
                let message = lang.text(if starts_paused { "source-saved-paused" } else { "source-saved" });
                return request.redirect_with_outcome(&href(id.as_str()), FlashMessage::success(message)).await;
            }
            Err(ConnectionTestError::InvalidSettings(SourceChangeError::AlreadyExists)) => {
                field_error(ID.to_owned(), lang.text("source-id-taken"))
            }
            Err(ConnectionTestError::InvalidSettings(SourceChangeError::RevisionMismatch)) => {
                general_error("source-changed", String::new())
            }
            Err(ConnectionTestError::InvalidSettings(SourceChangeError::InvalidSetting(invalid))) => {
                let field = SETTINGS
                    .iter()
                    .find(|setting| setting.name == invalid.setting)
                    .map(|setting| fields::field_name(setting));
                field_error(
                    field.unwrap_or_default(),
                    format!("{}: {}", fields::setting_text(lang, "source-set-", invalid.setting), invalid.reason),
                )
            }
            Err(ConnectionTestError::Failed(reason)) => general_error("source-test-failed", reason),
            Err(other) => general_error("source-not-saved", other.to_string()),
        };
        self.render(request, form_errors).await
    }
}
