//! `/settings` and `/voms`: branding, sign-in, registration, account lifecycle, the AUP, emails and VOs.
//!
//! Each group of settings is summarised in a sentence and edited on its own page. The domain decides who may change a
//! setting (`RealmPatch::required_permission`); administrators can only read the operator's settings here.

mod aup;
mod aup_form;
mod changes;
mod edit;
mod email_kinds;
mod email_template;
mod email_templates;
mod logo;
mod profile_fields;
mod section;
pub(crate) mod sent_emails;
mod setting;
mod show;
mod summary;
mod voms;
mod voms_form;

#[cfg(test)]
mod sent_emails_test;
#[cfg(test)]
mod tests;
#[cfg(test)]
mod voms_test;

use woad_http::{Route, Services};

pub(crate) fn routes() -> Vec<Route<Services>> {
    vec![
        Route::get("/settings", show::show),
        Route::post("/settings/logo", logo::submit),
        Route::get("/settings/rules", aup::show),
        Route::post("/settings/rules", aup::submit),
        Route::get("/settings/mails", email_templates::show),
        Route::get("/settings/mails/{letter}/{language}", email_template::show),
        Route::post("/settings/mails/{letter}/{language}", email_template::submit),
        Route::get(sent_emails::PATH, sent_emails::show),
        Route::post(sent_emails::PATH, sent_emails::send_test),
        Route::get("/voms", voms::show),
        Route::post("/voms", voms::submit),
        Route::get("/settings/{sheet}", edit::show),
        Route::post("/settings/{sheet}", edit::submit),
    ]
}
