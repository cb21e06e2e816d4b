<!-- The test replaces the words in capitals. -->
<SPConfig xmlns="urn:mace:shibboleth:3.0:native:sp:config">
  <OutOfProcess logger="/etc/shibboleth/console.logger"/>
  <InProcess logger="/etc/shibboleth/console.logger"/>
  <UnixListener address="FOLDER/shibd.sock"/>
  <ApplicationDefaults entityID="https://archive.example/shibboleth" REMOTE_USER="id" requireSignedAssertions="true">
    <Sessions checkAddress="false" handlerSSL="true" cookieProps="https" redirectLimit="exact" relayState="ss:mem">
      <SSO entityID="ISSUER/saml/idp/metadata">SAML2</SSO>
      <Logout>SAML2 Local</Logout>
      <Handler type="MetadataGenerator" Location="/Metadata"/>
    </Sessions>
    <Errors supportContact="support@example.org"/>
    <MetadataProvider type="XML" validate="true" path="FOLDER/woad.xml"/>
    <AttributeExtractor type="XML">
      <Attributes xmlns="urn:mace:shibboleth:2.0:attribute-map" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance">
        <Attribute name="urn:oasis:names:tc:SAML:2.0:nameid-format:persistent" id="id">
          <AttributeDecoder xsi:type="NameIDAttributeDecoder" formatter="$Name"/>
        </Attribute>
        <Attribute name="urn:oid:0.9.2342.19200300.100.1.3" id="mail"/>
        <Attribute name="urn:oid:1.3.6.1.4.1.5923.1.5.1.1" id="isMemberOf"/>
      </Attributes>
    </AttributeExtractor>
    <CredentialResolver type="File" key="FOLDER/saml.key" certificate="FOLDER/saml.pem"/>
  </ApplicationDefaults>
  <SecurityPolicyProvider type="XML" path="/etc/shibboleth/security-policy.xml"/>
  <ProtocolProvider type="XML" path="/etc/shibboleth/protocols.xml"/>
</SPConfig>
