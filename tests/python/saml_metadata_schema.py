"""Validates SAML metadata, the only argument, against the OASIS schemas that python3-saml ships."""

import sys

from onelogin.saml2.xml_utils import OneLogin_Saml2_XML

result = OneLogin_Saml2_XML.validate_xml(sys.argv[1].encode(), "saml-schema-metadata-2.0.xsd", debug=True)
if isinstance(result, str):
    sys.exit(result)
