//! The members of a VO in the format of VOMS Admin's `getGridmapUsers`, from which site scripts generate their
//! grid-maps.

use crate::Fault;
use crate::reply::{escaped, http};

const BEGIN: &str = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n\
    <soapenv:Envelope xmlns:soapenv=\"http://schemas.xmlsoap.org/soap/envelope/\" \
    xmlns:xsd=\"http://www.w3.org/2001/XMLSchema\" xmlns:xsi=\"http://www.w3.org/2001/XMLSchema-instance\"><soapenv:Body>";
const END: &str = "</soapenv:Body></soapenv:Envelope>";

/// Renders the members' subjects, in OpenSSL format (`/C=IT/O=Lab/CN=Mira`).
///
/// The result is a typed array whatever the number of members: scripts interpret anything else as "no members", and the
/// site would then deny access to all users.
#[must_use]
pub fn answer(subjects: &[String]) -> Vec<u8> {
    let one = |subject: &String| {
        format!("<getGridmapUsersReturn xsi:type=\"soapenc:string\">{}</getGridmapUsersReturn>", escaped(subject))
    };
    let all: String = subjects.iter().map(one).collect();
    let body = format!(
        "{BEGIN}<getGridmapUsersResponse soapenv:encodingStyle=\"http://schemas.xmlsoap.org/soap/encoding/\">\
         <getGridmapUsersReturn soapenc:arrayType=\"soapenc:string[{}]\" xsi:type=\"soapenc:Array\" \
         xmlns:soapenc=\"http://schemas.xmlsoap.org/soap/encoding/\">{all}</getGridmapUsersReturn>\
         </getGridmapUsersResponse>{END}",
        subjects.len()
    );
    http("200 OK", &body)
}

/// Renders an error as a SOAP fault. The HTTP status reports it too, because scripts that use GET check nothing else.
pub(crate) fn fault(fault: &Fault) -> Vec<u8> {
    let side = if fault.reason.status().starts_with('5') { "Server" } else { "Client" };
    let body = format!(
        "{BEGIN}<soapenv:Fault><faultcode>soapenv:{side}</faultcode><faultstring>{}</faultstring></soapenv:Fault>{END}",
        escaped(&fault.message)
    );
    http(fault.reason.status(), &body)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Dialect, Reason, reply, xml};

    fn body(answer: Vec<u8>) -> (String, String) {
        let answer = String::from_utf8(answer).unwrap();
        let (head, body) = answer.split_once("\r\n\r\n").unwrap();
        (head.to_owned(), body.to_owned())
    }

    #[test]
    fn members_are_a_typed_array_whatever_their_number() {
        for count in [0, 1, 3] {
            let subjects: Vec<String> = (0..count).map(|number| format!("/O=Lab & Co/CN=Member {number}")).collect();
            let (head, body) = body(answer(&subjects));
            assert!(head.starts_with("HTTP/1.1 200 OK"));
            assert!(
                body.contains(&format!("soapenc:arrayType=\"soapenc:string[{count}]\" xsi:type=\"soapenc:Array\""))
            );
            let elements = xml::read(body.as_bytes()).unwrap();
            let found = elements.iter().filter(|one| one.depth == 4 && one.name == "getGridmapUsersReturn");
            assert_eq!(found.map(|one| one.text.clone()).collect::<Vec<_>>(), subjects);
        }
    }

    #[test]
    fn a_failure_is_no_empty_list() {
        for (reason, status, code) in
            [(Reason::Unavailable, "503", "Server"), (Reason::UnauthenticatedClient, "403", "Client")]
        {
            let (head, body) = body(reply::refusal(Dialect::Soap, &Fault::new(reason, "not <now>")));
            assert!(head.starts_with(&format!("HTTP/1.1 {status} ")), "{head}");
            let fault = format!("<faultcode>soapenv:{code}</faultcode><faultstring>not &lt;now&gt;</faultstring>");
            assert!(body.contains(&fault), "{body}");
        }
    }
}
