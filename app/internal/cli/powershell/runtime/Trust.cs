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

        public RemoteCertificateValidationCallback Callback
        {
            get { return Accepts; }
        }

        private bool Accepts(object sender, X509Certificate certificate, X509Chain sent, SslPolicyErrors errors)
        {
            if (errors != SslPolicyErrors.RemoteCertificateChainErrors)
            {
                return errors == SslPolicyErrors.None; // no CA makes up for a wrong name
            }
            X509Chain chain = new X509Chain();
            chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck; // a pool's CA publishes no list
            chain.ChainPolicy.VerificationFlags = X509VerificationFlags.AllowUnknownCertificateAuthority;
            chain.ChainPolicy.ApplicationPolicy.Add(new Oid("1.3.6.1.5.5.7.3.1")); // for servers
            chain.ChainPolicy.ExtraStore.AddRange(authorities);
            foreach (X509ChainElement element in sent.ChainElements)
            {
                chain.ChainPolicy.ExtraStore.Add(element.Certificate);
            }
            if (!chain.Build(new X509Certificate2(certificate)))
            {
                return false;
            }
            // The chain is sound, but may end anywhere.
            X509Certificate2 last = chain.ChainElements[chain.ChainElements.Count - 1].Certificate;
            string root = Convert.ToBase64String(last.RawData);
            return Array.Exists(authorities, authority => Convert.ToBase64String(authority.RawData) == root);
        }
    }
}
