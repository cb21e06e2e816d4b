//! `/settings`: the organisation's name and logo, registration, account lifecycle, the AUP and email templates.
//!
//! Each group of settings is summarised in a sentence and edited on its own page. The domain decides who may change a
//! setting (`RealmPatch::right`); administrators can only read the operator's settings here.

mod change;
mod letters;
mod logo;
mod mail;
mod mails;
mod now;
mod profile;
mod rules;
mod rules_form;
mod setting;
mod sheet;
mod show;

#[cfg(test)]
mod tests;

use woad_http::{Route, Services};

pub(crate) fn routes() -> Vec<Route<Services>> {
    vec![
        Route::get("/settings", show::show),
        Route::post("/settings/logo", logo::submit),
        Route::get("/settings/rules", rules::show),
        Route::post("/settings/rules", rules::submit),
        Route::get("/settings/mails", mails::show),
        Route::get("/settings/mails/{letter}/{language}", mail::show),
        Route::post("/settings/mails/{letter}/{language}", mail::submit),
        Route::get("/settings/{sheet}", change::show),
        Route::post("/settings/{sheet}", change::submit),
    ]
}
