//! `/access/sign-in-rules`: the ordered sign-in rules of the realm or of one client, and the form that edits and tries them.

use axum::response::Response;
use raft_store_core::{AbortError, View};
use woad_http::Services;
use woad_http::page::{PageCall, PageErrorKind};
use woad_identity::access::Permission;
use woad_identity::authentication::sign_in_rule::{
    self, RuleAction, RuleDecision, RuleDefinition, RuleOutcome, RuleTrial, SignInRuleError,
};
use woad_identity::tokens::token::UserAuthentication;
use woad_identity::{ClientId, RecordKey as _};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::i18n::Lang;
use woad_ui::input::{FormInput, InputChoice, InputKind};
use woad_ui::menu::MenuSection;
use woad_ui::picker::PickerKind;
use woad_ui::urls;

use super::tabs::{AccessTab, tabs};
use crate::panel::{
    self, ActionButton, Panel, PanelForm, PanelPart, TRIAL_FIELD, TableCell, build_table, field_value, optional_input,
    required_input, submitted_action,
};
use crate::picker;

const PATH: &str = "/access/sign-in-rules";
const NAME: &str = "rule-name";
const CONDITION: &str = "lines-condition";
const EFFECT: &str = "effect";
const MESSAGE: &str = "message";
const POSITION: &str = "position";
const USER: &str = "user";
/// The number of characters of a condition that the table shows.
const MAX_SHOWN_CHARS: usize = 200;

/// Describes a decision in a sentence.
pub(super) fn describe_decision(lang: Lang, decision: &RuleDecision) -> String {
    let rule = decision
        .client
        .as_ref()
        .map_or_else(|| decision.rule.clone(), |client| format!("{} ({client})", decision.rule));
    match decision.outcome {
        RuleOutcome::Allowed => lang.with("sign-in-rules-allows", "rule", rule),
        RuleOutcome::MfaRequired => lang.with("sign-in-rules-requires-mfa", "rule", rule),
        RuleOutcome::Denied => lang.with("sign-in-rules-denies", "rule", rule),
        RuleOutcome::Failed(failure) => format!("{} {failure}", lang.with("sign-in-rules-fails", "rule", rule)),
    }
}

pub(super) const fn to_tone(outcome: RuleOutcome) -> &'static str {
    match outcome {
        RuleOutcome::Allowed => "good",
        RuleOutcome::MfaRequired => "warn",
        RuleOutcome::Denied | RuleOutcome::Failed(_) => "bad",
    }
}

/// Returns the tone and the message key of an action.
const fn describe_action(action: RuleAction) -> (&'static str, &'static str) {
    match action {
        RuleAction::Allow => ("good", "sign-in-rules-allow"),
        RuleAction::Deny => ("bad", "sign-in-rules-deny"),
        RuleAction::RequireMfa => ("warn", "sign-in-rules-require-mfa"),
    }
}

/// The list that a request is about.
struct RuleListPage {
    request: AuthenticatedRequest,
    /// The client's ID and name; `None` for the realm's list.
    client: Option<(ClientId, String)>,
    rules: Vec<RuleDefinition>,
    /// The URL and the name of each client with rules of its own.
    client_links: Vec<(String, String)>,
    can_edit: bool,
}

fn build_url(client: Option<&ClientId>, rule: Option<&str>) -> String {
    let parameters = [("application", client.map(ClientId::as_str)), ("rule", rule)];
    urls::build(PATH, &parameters.into_iter().filter_map(|(name, value)| Some((name, value?))).collect::<Vec<_>>())
}

impl RuleListPage {
    async fn load(request: AuthenticatedRequest) -> Result<Self, PageError> {
        let requested = Some(request.query_param("application")).filter(|id| !id.is_empty());
        let id = requested.map(ClientId::parse).transpose().map_err(|_| request.page.fail(PageErrorKind::NotFound))?;
        let loaded = request.read(|view| {
            let rules = sign_in_rule::list(view, request.realm(), id.as_ref(), &request.caller)?;
            let name =
                id.as_ref().map(|id| picker::find_client_name(&request, view, id.as_str())).transpose()?.flatten();
            let mut links = Vec::new();
            for other in sign_in_rule::list_clients(view, request.realm(), &request.caller)?
                .iter()
                .filter(|_| id.is_none())
                .take(100)
            {
                links.extend(
                    picker::find_client_name(&request, view, other.as_str())?
                        .map(|name| (build_url(Some(other), None), name)),
                );
            }
            Ok((rules, name, links, request.has_permission(view, Permission::Administer)?))
        });
        let (rules, name, client_links, can_edit) = loaded.await?;
        if id.is_some() && name.is_none() {
            return Err(request.page.fail(PageErrorKind::NotFound));
        }
        Ok(Self { request, client: id.zip(name), rules, client_links, can_edit })
    }

    fn client_id(&self) -> Option<&ClientId> {
        self.client.as_ref().map(|(id, _)| id)
    }

    fn build_row(&self, (index, rule): (usize, &RuleDefinition)) -> Vec<TableCell> {
        let lang = self.request.lang();
        let (tone, label) = describe_action(RuleAction::parse(&rule.action).unwrap_or(RuleAction::Deny));
        let href = self.can_edit.then(|| build_url(self.client_id(), Some(&rule.name)));
        let condition = woad_identity::text::to_single_line(&rule.condition, MAX_SHOWN_CHARS);
        vec![
            TableCell { href, ..rule.name.as_str().into() },
            (index + 1).to_string().into(),
            condition.into(),
            TableCell { tone: Some(tone), ..lang.text(label).into() },
        ]
    }

    /// Builds the form for the rule with this index, or for a new one.
    fn build_form(&self, index: Option<usize>) -> PanelForm {
        let lang = self.request.lang();
        let new_rule = RuleDefinition { action: RuleAction::Deny.name().to_owned(), ..RuleDefinition::default() };
        let rule = index.and_then(|index| self.rules.get(index)).unwrap_or(&new_rule);
        let actions =
            RuleAction::ALL.map(|action| InputChoice::new(action.name(), lang.text(describe_action(action).1)));
        let position = (index.unwrap_or(self.rules.len()) + 1).to_string();
        let inputs = vec![
            required_input(lang, NAME, ["column-name", ""], &rule.name),
            required_input(
                lang,
                CONDITION,
                ["sign-in-rules-condition", "sign-in-rules-condition-hint"],
                &rule.condition,
            ),
            FormInput {
                kind: InputKind::Radio(actions.into()),
                ..required_input(lang, EFFECT, ["sign-in-rules-action", ""], &rule.action)
            },
            optional_input(lang, MESSAGE, ["sign-in-rules-message", "sign-in-rules-message-hint"], &rule.message),
            required_input(lang, POSITION, ["sign-in-rules-position", ""], position),
            optional_input(lang, USER, ["sign-in-rules-user", "sign-in-rules-user-hint"], "")
                .into_picker(PickerKind::User),
        ];
        let form = PanelForm::post(&self.request, "save", inputs, "panel-save");
        PanelForm { trial: Some(lang.text("sign-in-rules-try")), ..form }
    }

    async fn render(&self, errors: FormErrors, trial: Vec<PanelPart>) -> Result<Response, PageError> {
        let (request, lang) = (&self.request, self.request.lang());
        let title = match &self.client {
            Some((_, name)) => lang.with("sign-in-rules-of", "name", name.as_str()),
            None => lang.text("sign-in-rules-title"),
        };
        let intro = lang.text(if self.client.is_some() { "sign-in-rules-client-intro" } else { "sign-in-rules-intro" });
        let mut parts = trial;
        parts.extend([PanelPart::Heading(title.clone()), PanelPart::Text(intro)]);
        let headers = ["column-name", "sign-in-rules-position", "sign-in-rules-condition", "sign-in-rules-action"];
        parts.extend(build_table(lang, &headers, self.rules.iter().enumerate().map(|rule| self.build_row(rule))));
        if !self.client_links.is_empty() {
            parts.extend([
                PanelPart::Heading(lang.text("sign-in-rules-clients")),
                PanelPart::Links(self.client_links.clone()),
            ]);
        }
        let index = self.rules.iter().position(|rule| rule.name == request.query_param("rule"));
        let edited = index.map(|_| request.query_param("rule"));
        let mut side_parts = Vec::new();
        if self.can_edit {
            let heading = lang.text(if edited.is_some() { "sign-in-rules-edit" } else { "sign-in-rules-add" });
            side_parts.extend([PanelPart::Heading(heading), PanelPart::Form(self.build_form(index))]);
            let delete =
                edited.map(|name| ActionButton::new(format!("{}…", lang.text("panel-delete")), "delete", name));
            side_parts
                .extend(delete.map(|button| PanelPart::DangerZone(lang.text("sign-in-rules-delete-effect"), button)));
        }
        let panel =
            Panel { title, action: build_url(self.client_id(), edited), parts, side_parts, errors, ..Panel::default() };
        panel.render_with_tabs(request, MenuSection::Access, tabs(lang, AccessTab::SignInRules)).await
    }

    /// Returns the list with the form's rule in place of the edited one.
    fn insert_submitted(&self, mut rules: Vec<RuleDefinition>, position: usize) -> Vec<RuleDefinition> {
        let [name, condition, action, message] =
            [NAME, CONDITION, EFFECT, MESSAGE].map(|field| field_value(&self.request, field).to_owned());
        rules.retain(|rule| rule.name != self.request.query_param("rule"));
        rules.insert(position.saturating_sub(1).min(rules.len()), RuleDefinition { name, condition, action, message });
        rules
    }

    fn to_form_errors(&self, error: &SignInRuleError) -> FormErrors {
        let lang = self.request.lang();
        let field = match error {
            SignInRuleError::InvalidField { field: "condition", .. } | SignInRuleError::ReferenceNotFound { .. } => {
                CONDITION
            }
            SignInRuleError::InvalidField { field: "action", .. } => EFFECT,
            SignInRuleError::InvalidField { field: "message", .. } => MESSAGE,
            SignInRuleError::UserNotFound => return FormErrors::single(USER, lang.text("policy-choose-user")),
            SignInRuleError::AuthorLockedOut(rule) => {
                return FormErrors::single(CONDITION, lang.with("sign-in-rules-lock-out", "rule", rule.as_str()));
            }
            _ => NAME,
        };
        FormErrors::single(field, lang.with("denied-because", "reason", error.to_string()))
    }

    fn try_submitted(
        &self,
        view: &View<'_>,
        position: usize,
    ) -> Result<Result<Vec<RuleDecision>, SignInRuleError>, AbortError> {
        let request = &self.request;
        let user = picker::find_user(request.authorize_read(view, Permission::ReadRealm)?, field_value(request, USER))?;
        let Some(user) = user else { return Ok(Err(SignInRuleError::UserNotFound)) };
        let draft = self.insert_submitted(self.rules.clone(), position);
        let subject = UserAuthentication::with_password(user.id(), false);
        let trial = RuleTrial { subject, client: self.client_id(), scopes: None, draft: Some(&draft) };
        sign_in_rule::try_rules(view, &request.page.call.realm, &trial, &request.caller)
    }

    async fn show_trial(&self, position: usize) -> Result<Response, PageError> {
        let lang = self.request.lang();
        let decisions = match self.request.read(|view| self.try_submitted(view, position)).await? {
            Ok(decisions) => decisions,
            Err(error) => return self.render(self.to_form_errors(&error), Vec::new()).await,
        };
        let describe = |decision: &RuleDecision| match decision.outcome {
            RuleOutcome::Allowed => PanelPart::Text(describe_decision(lang, decision)),
            _ => PanelPart::Warning(describe_decision(lang, decision)),
        };
        let mut parts = vec![PanelPart::Heading(lang.text("sign-in-rules-trial"))];
        parts.extend(decisions.iter().map(describe));
        parts.extend(decisions.is_empty().then(|| PanelPart::Text(lang.text("sign-in-rules-none-applies"))));
        self.render(FormErrors::empty(), parts).await
    }

    /// Applies a change to the list as it is stored now, so that others' changes of other rules are kept.
    async fn update(
        &self,
        change: impl Fn(Vec<RuleDefinition>) -> Vec<RuleDefinition> + Send + Sync,
    ) -> Result<Response, PageError> {
        let (request, client) = (&self.request, self.client_id());
        let saved = request.transact(|tx| {
            let rules = change(sign_in_rule::list(tx, request.realm(), client, &request.caller)?);
            sign_in_rule::set(tx, request.realm(), client, &rules, &request.caller)
        });
        match saved.await? {
            Ok(_) => {
                request
                    .redirect_with_outcome(
                        &build_url(client, None),
                        FlashMessage::success(request.lang().text("panel-saved")),
                    )
                    .await
            }
            Err(error) => self.render(self.to_form_errors(&error), Vec::new()).await,
        }
    }
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    RuleListPage::load(AuthenticatedRequest::for_page(services, call).await?)
        .await?
        .render(FormErrors::empty(), Vec::new())
        .await
}

pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let page = RuleListPage::load(AuthenticatedRequest::for_form(services, call).await?).await?;
    let (request, lang) = (&page.request, page.request.lang());
    request.read(|view| request.authorize_read(view, Permission::Administer).map(drop)).await?;
    let name = field_value(request, "name");
    match (submitted_action(request), field_value(request, POSITION).parse()) {
        ("save", Err(_)) => {
            page.render(FormErrors::single(POSITION, lang.text("sign-in-rules-position-invalid")), Vec::new()).await
        }
        ("save", Ok(position)) if request.form().has(TRIAL_FIELD) => page.show_trial(position).await,
        ("save", Ok(position)) => page.update(|rules| page.insert_submitted(rules, position)).await,
        ("delete", _) if request.has_confirmed(name) => {
            page.update(|rules| rules.into_iter().filter(|rule| rule.name != name).collect()).await
        }
        ("delete", _) => {
            let url = build_url(page.client_id(), None);
            let texts = [lang.with("panel-delete-title", "name", name), lang.text("panel-delete")];
            panel::confirm(
                request,
                MenuSection::Access,
                &url,
                url.clone(),
                texts,
                &[lang.text("sign-in-rules-delete-effect")],
                name,
            )
            .await
        }
        _ => page.render(FormErrors::empty(), Vec::new()).await,
    }
}
