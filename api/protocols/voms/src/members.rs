//! The members of a VO in the format of VOMS Admin's `getGridmapUsers`, from which site scripts generate their
//! grid-maps.

use crate::VomsError;
use crate::response::{escape_xml, render_http};

const ENVELOPE_START: &str = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n\
    <soapenv:Envelope xmlns:soapenv=\"http://schemas.xmlsoap.org/soap/envelope/\" \
    xmlns:xsd=\"http://www.w3.org/2001/XMLSchema\" xmlns:xsi=\"http://www.w3.org/2001/XMLSchema-instance\"><soapenv:Body>";
const ENVELOPE_END: &str = "</soapenv:Body></soapenv:Envelope>";

/// Renders the members' subjects, in OpenSSL format (`/C=IT/O=Lab/CN=Mira`).
///
/// The result is a typed array whatever the number of members: scripts interpret anything else as "no members", and the
/// site would then deny access to all users.
#[must_use]
pub fn render_list(subjects: &[String]) -> Vec<u8> {
    let render_item = |subject: &String| {
        format!("<getGridmapUsersReturn xsi:type=\"soapenc:string\">{}</getGridmapUsersReturn>", escape_xml(subject))
    };
    let items: String = subjects.iter().map(render_item).collect();
    let body = format!(
        "{ENVELOPE_START}<getGridmapUsersResponse soapenv:encodingStyle=\"http://schemas.xmlsoap.org/soap/encoding/\">\
         <getGridmapUsersReturn soapenc:arrayType=\"soapenc:string[{}]\" xsi:type=\"soapenc:Array\" \
         xmlns:soapenc=\"http://schemas.xmlsoap.org/soap/encoding/\">{items}</getGridmapUsersReturn>\
         </getGridmapUsersResponse>{ENVELOPE_END}",
        subjects.len()
    );
    render_http("200 OK", &body)
}

/// Renders an error as a SOAP fault. The HTTP status reports it too, because scripts that use GET check nothing else.
pub(crate) fn render_soap_fault(error: &VomsError) -> Vec<u8> {
    let fault_code = if error.code.status().starts_with('5') { "Server" } else { "Client" };
    let body = format!(
        "{ENVELOPE_START}<soapenv:Fault><faultcode>soapenv:{fault_code}</faultcode><faultstring>{}</faultstring></soapenv:Fault>{ENVELOPE_END}",
        escape_xml(&error.message)
    );
    render_http(error.code.status(), &body)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Dialect, VomsErrorCode, response, xml};

    fn split_response(response: Vec<u8>) -> (String, String) {
        let response = String::from_utf8(response).unwrap();
        let (head, body) = response.split_once("\r\n\r\n").unwrap();
        (head.to_owned(), body.to_owned())
    }

    #[test]
    fn members_are_a_typed_array_whatever_their_number() {
        for count in [0, 1, 3] {
            let subjects: Vec<String> = (0..count).map(|number| format!("/O=Lab & Co/CN=Member {number}")).collect();
            let (head, body) = split_response(render_list(&subjects));
            assert!(head.starts_with("HTTP/1.1 200 OK"));
            assert!(
                body.contains(&format!("soapenc:arrayType=\"soapenc:string[{count}]\" xsi:type=\"soapenc:Array\""))
            );
            let elements = xml::parse(body.as_bytes()).unwrap();
            let items = elements.iter().filter(|element| element.depth == 4 && element.name == "getGridmapUsersReturn");
            assert_eq!(items.map(|element| element.text.clone()).collect::<Vec<_>>(), subjects);
        }
    }

    #[test]
    fn failure_is_not_an_empty_list() {
        for (reason, status, code) in
            [(VomsErrorCode::Unavailable, "503", "Server"), (VomsErrorCode::UnauthenticatedClient, "403", "Client")]
        {
            let (head, body) =
                split_response(response::render_error(Dialect::Soap, &VomsError::new(reason, "not <now>")));
            assert!(head.starts_with(&format!("HTTP/1.1 {status} ")), "{head}");
            let error = format!("<faultcode>soapenv:{code}</faultcode><faultstring>not &lt;now&gt;</faultstring>");
            assert!(body.contains(&error), "{body}");
        }
    }
}
