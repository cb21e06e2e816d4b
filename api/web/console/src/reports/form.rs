//! The tabs and fields that set a report's parameters.

use woad_authorization::report::ReportParameters;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::form_errors::FormErrors;
use woad_ui::input::FormInput;
use woad_ui::picker::PickerKind;
use woad_ui::{expiry_date, urls};

use crate::panel::{optional_input, required_input};

/// The field for the day of a report on past access.
pub(super) const DAY: &str = "on";
/// The subjects of the access report: each parameter with its label and picker.
const SUBJECTS: [(&str, &str, Option<PickerKind>); 5] = [
    ("user", "column-user-name", Some(PickerKind::User)),
    ("group", "report-group", Some(PickerKind::Group)),
    ("application", "column-client-id", Some(PickerKind::Application)),
    ("role", "column-role", Some(PickerKind::Role)),
    ("scope", "report-scope", None),
];

#[derive(Default)]
pub(super) struct ReportForm {
    pub(super) tabs: Vec<(String, String, bool)>,
    /// The selected tab of the access report; otherwise empty.
    pub(super) about: &'static str,
    pub(super) inputs: Vec<FormInput>,
    /// The period of a report whose tabs select it; otherwise empty.
    days: String,
}

impl ReportForm {
    pub(super) fn new(request: &AuthenticatedRequest, report: &str, can_read_past: bool) -> Self {
        let lang = request.lang();
        let days_or = |default: &'static str| match request.query_param("days") {
            "" => default,
            days => days,
        };
        let single_input = |id: &str, label: &str, value: &str| Self {
            inputs: vec![required_input(lang, id, [label, ""], value)],
            ..Self::default()
        };
        match report {
            "access" => Self::for_access(request, can_read_past),
            "usage" | "tokens" => {
                let chosen: Option<u32> = days_or("30").parse().ok();
                let mut periods: Vec<u32> = [7, 30, 90, 365].into_iter().chain(chosen).collect();
                periods.sort_unstable();
                periods.dedup();
                let tab = |days: u32| {
                    (
                        format!("/reports/{report}?days={days}"),
                        lang.with("report-period", "count", days),
                        chosen == Some(days),
                    )
                };
                Self { tabs: periods.into_iter().map(tab).collect(), days: days_or("30").to_owned(), ..Self::default() }
            }
            "unused-accounts" | "unused-clients" => single_input("days", "report-days", days_or("180")),
            "refused-people" => single_input("receiver", "column-name", request.query_param("receiver")),
            _ => Self::default(),
        }
    }

    fn for_access(request: &AuthenticatedRequest, can_read_past: bool) -> Self {
        let lang = request.lang();
        let is_set = |field: &str| !request.query_param(field).is_empty();
        let mut fields = SUBJECTS.into_iter().map(|(field, ..)| field);
        let about = fields.find(|field| is_set(field) || request.query_param("about") == *field).unwrap_or("user");
        let mut form = Self { about, ..Self::default() };
        for (field, label, picker) in SUBJECTS {
            form.tabs.push((urls::build("/reports/access", &[("about", field)]), lang.text(label), field == about));
            if field == about || is_set(field) {
                let input = required_input(lang, field, [label, ""], request.query_param(field));
                form.inputs.push(match picker {
                    Some(kind) => input.into_picker(kind),
                    None => input,
                });
            }
        }
        if is_set(DAY) || (can_read_past && about != "scope") {
            form.inputs.push(optional_input(lang, DAY, ["report-on", ""], request.query_param(DAY)).into_date());
        }
        form
    }

    /// Returns the report's parameters, or `None` if the user has not chosen its subject yet.
    pub(super) fn to_parameters(&self, request: &AuthenticatedRequest) -> Result<Option<ReportParameters>, FormErrors> {
        let mut pairs = vec![("days", self.days.clone()), ("after", request.query_param("after").to_owned())];
        for input in self.inputs.iter().filter(|input| !input.value.is_empty()) {
            if input.id == DAY {
                let invalid = || FormErrors::single(DAY, request.lang().text("audit-invalid-date"));
                let end_ms = expiry_date::parse_end_of_day(&input.value).ok_or_else(invalid)?;
                pairs.push(("at_ms", end_ms.saturating_sub(1).to_string()));
            } else {
                pairs.push((input.id.as_str(), input.value.clone()));
            }
        }
        let is_complete = self.inputs.iter().all(|input| !input.required || !input.value.is_empty());
        Ok(is_complete.then(|| pairs.into_iter().collect()))
    }
}
