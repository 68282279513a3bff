// C# 5 and .NET Framework 4.5. A script block cannot check certificates, because .NET calls it on other threads.
using System;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Parley
{
    // Accepts a server that this computer trusts, or whose certificate comes from one of some further CAs.
    public sealed class Trust
    {
        private readonly X509Certificate2[] authorities;

        public Trust(X509Certificate2[] authorities)
        {
            this.authorities = authorities;
        }

        // Why the last certificate was refused, in sentences. .NET reports only that it was.
        public string Fault { get; set; }

        public RemoteCertificateValidationCallback Callback
        {
            get { return Accepts; }
        }

        private bool Accepts(object sender, X509Certificate certificate, X509Chain sent, SslPolicyErrors errors)
        {
            if (certificate == null)
            {
                return false;
            }
            string fault = "";
            if ((errors & SslPolicyErrors.RemoteCertificateNameMismatch) != 0)
            {
                fault += "Its name is wrong: it is not for this host. Give -Server a name that the certificate has. ";
            }
            if ((errors & SslPolicyErrors.RemoteCertificateChainErrors) != 0)
            {
                fault += FaultOfChain(new X509Certificate2(certificate), sent);
            }
            Fault = fault.Trim();
            return fault == "" && (errors & SslPolicyErrors.RemoteCertificateNotAvailable) == 0;
        }

        // Returns "" only if the chain is sound, and ends at one of the further CAs.
        private string FaultOfChain(X509Certificate2 certificate, X509Chain sent)
        {
            X509Chain chain = new X509Chain();
            chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck; // a pool's CA publishes no list
            chain.ChainPolicy.VerificationFlags = X509VerificationFlags.AllowUnknownCertificateAuthority;
            chain.ChainPolicy.ApplicationPolicy.Add(new Oid("1.3.6.1.5.5.7.3.1")); // for servers
            chain.ChainPolicy.ExtraStore.AddRange(authorities);
            foreach (X509ChainElement element in sent.ChainElements)
            {
                chain.ChainPolicy.ExtraStore.Add(element.Certificate);
            }
            bool isSound = chain.Build(certificate); // but it may end anywhere
            X509Certificate2 last = chain.ChainElements[chain.ChainElements.Count - 1].Certificate;
            string root = Convert.ToBase64String(last.RawData);
            bool isKnown = Array.Exists(authorities, authority => Convert.ToBase64String(authority.RawData) == root);
            if (isSound && isKnown)
            {
                return "";
            }
            bool isForeign = Has(sent, X509ChainStatusFlags.UntrustedRoot | X509ChainStatusFlags.PartialChain);
            if ((isForeign && !isKnown) || Has(chain, X509ChainStatusFlags.NotSignatureValid))
            {
                return "Its issuer is not trusted: " + certificate.Issuer +
                    ". Give the CA of this pool with Connect-Parley -CAFile.";
            }
            foreach (X509ChainElement element in chain.ChainElements)
            {
                X509Certificate2 link = element.Certificate;
                if (DateTime.Now < link.NotBefore || DateTime.Now > link.NotAfter)
                {
                    return string.Format("Its dates are wrong: {0} is valid from {1:u} to {2:u}, and now it is {3:u}.",
                        link.Subject, link.NotBefore.ToUniversalTime(), link.NotAfter.ToUniversalTime(),
                        DateTime.UtcNow);
                }
            }
            X509ChainStatus[] statuses = isKnown ? chain.ChainStatus : sent.ChainStatus;
            return "Its chain is not valid: " + string.Join(", ", Array.ConvertAll(statuses, s => s.Status.ToString()));
        }

        private static bool Has(X509Chain chain, X509ChainStatusFlags flags)
        {
            return Array.Exists(chain.ChainStatus, status => (status.Status & flags) != 0);
        }
    }
}
