//! `POST /device/approve`: the user's decision on the code that the form shows. INDIGO's forms deny with
//! `user_oauth_approval=false`.

use axum::response::Response;
use woad_http::page::{OwnFormCall, PageFault};
use woad_http::{DeviceCodeStep, Services};
use woad_identity::device::{self, UserCode};
use woad_identity::scope::ScopeList;

use super::{decide, kept, not_asked};
use crate::error::PageError;
use crate::page;
use crate::visit::Visit;

pub(crate) async fn submit(services: Services, OwnFormCall(call): OwnFormCall) -> Result<Response, PageError> {
    let visit = Visit::new(services, call);
    let form = &visit.call.form;
    let typed = kept(form.get("user_code").unwrap_or_default());
    let code = UserCode::parse(&typed).ok_or_else(|| visit.fail(PageFault::BadRequest))?;
    let denies = form.has("abort") || form.get("user_oauth_approval") == Some("false");
    let (step, there, answered) = if denies {
        let answered = decide(&visit, |tx, realm, session, caller| device::deny(tx, realm, session, code, caller));
        (DeviceCodeStep::Denied, "/device?done=denied", answered.await?)
    } else {
        let shown = ScopeList::parse(form.get("scope").unwrap_or_default());
        let shown = shown.map_err(|_| visit.fail(PageFault::BadRequest))?;
        let grant = visit.random()?;
        let answered = decide(&visit, |tx, realm, session, caller| {
            device::approve(tx, realm, session, (code, &shown), &grant, caller)
        });
        (DeviceCodeStep::Approved, "/device?done=allowed", answered.await?)
    };
    match answered {
        Ok(()) => {
            visit.services.metrics.device_code(step);
            Ok(page::see_other(there))
        }
        Err(why) => not_asked(&visit, &typed, why).await,
    }
}
